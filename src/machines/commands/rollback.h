#pragma once
#include "machines/executor/executor.h"
#include "plan/machines/maintenance.h"

namespace kcluster {

/// `upgrade rollback -f`.
void roll_back_cluster(const DrainChoices& choices, Executor& executor, Members& members);

}  // namespace kcluster
