#pragma once
#include "base/event.h"
#include "host/files.h"
#include "kube/client.h"
#include "plan/cluster.h"

namespace kcluster {

/// The restored data describes the control plane as it was at the time of the backup. This makes
/// cluster-info, kube-proxy and kubeadm-config name the CA, the address and the encryption that it
/// has now, and restarts the addons if the CA has changed. What cannot be corrected is a warning.
void publish_control_plane(const ApiPlan& plan, const std::string& restore_id, const Files& files,
                           Client& api, const Clock& clock, const Tell& tell);

}  // namespace kcluster
