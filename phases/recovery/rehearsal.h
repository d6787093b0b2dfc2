#pragma once
#include "base/report.h"
#include "machines/executor/members.h"
#include "plan/machines/recovery.h"

namespace kcluster {

/// What a finished rehearsal has shown: the objects that came back, the time that it took, and how
/// to remove the copy. Throws Error if the copy's API server cannot read the Secrets.
Result rehearsal_result(const ClusterRecovery& recovery, Members& members);

}  // namespace kcluster
