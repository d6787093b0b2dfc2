#pragma once
#include "machines/executor/executor.h"
#include "phases/reboot/plan/fleet.h"

namespace kcluster {

/// `kcluster reboot --update`.
void update_machines(RebootOptions options, Executor& executor, Members& members);

}  // namespace kcluster
