#pragma once
#include "machines/plan/action.h"

/// Whether a kubelet works after its restart. Its Node cannot tell, since that may still say Ready
/// from before, or from a backup.
namespace kcluster {

/// In the action's `run`, before the restart.
void note_kubelet_start(ActionRun& run);
/// In its `missing`: until the kubelet has renewed its Lease since then.
NotYet silent_kubelet(ActionRun& run);

}  // namespace kcluster
