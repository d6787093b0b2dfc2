#pragma once
#include <string>

#include "base/event.h"
#include "host/clock.h"
#include "host/files.h"
#include "kube/client.h"

namespace kcluster {

/// A pod that survives a restore keeps its address, which the restored data may give to another
/// pod: Calico keeps its allocations in etcd, and other networks follow the Nodes' ranges. Deletes
/// such pods if a controller replaces them, and warns of the others. The kubelets report the real
/// addresses only after a while, so it keeps looking for that long if any pod can be affected.
void recreate_misaddressed_pods(const std::string& restore_id, Millis window, const Files& files,
                                Client& api, const Clock& clock, const Tell& sink);

/// For the plan, before the question.
inline constexpr const char* kStaleAddressesNotice =
    "a running pod whose address the backup may give to another one is deleted and recreated";

/// After a kubelet has restarted; and if it has yet to notice that the API is back.
inline constexpr Seconds kRestartedKubeletReports{15}, kRunningKubeletReports{60};

}  // namespace kcluster
