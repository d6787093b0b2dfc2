#pragma once
#include "machines/executor/executor.h"
#include "machines/plan/maintenance.h"

namespace kcluster {

/// `upgrade rollback -f`.
void roll_back_cluster(const DrainChoices& choices, Executor& executor, Members& members);

}  // namespace kcluster
