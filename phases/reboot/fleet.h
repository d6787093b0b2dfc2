#pragma once
#include "machines/executor/executor.h"
#include "phases/reboot/plan/fleet.h"

namespace kcluster {

/// `kcluster reboot`. Repeated within a day of an interruption, it skips the machines that are
/// done.
void reboot_machines(RebootOptions options, Executor& executor, Members& members);

}  // namespace kcluster
