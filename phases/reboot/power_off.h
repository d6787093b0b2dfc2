#pragma once
#include "machines/executor/executor.h"
#include "phases/reboot/plan/fleet.h"

namespace kcluster {

/// `kcluster reboot --off`.
void switch_off_machines(RebootOptions options, Executor& executor, Members& members);

}  // namespace kcluster
