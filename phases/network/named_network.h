#pragma once
#include <optional>

#include "kube/client.h"
#include "plan/network_release.h"
#include "ports/ports.h"

/// Calico and flannel, when the user has chosen them by name.
namespace kcluster {

/// nullopt if the cluster has none of the well-known networks.
std::optional<RunningNetwork> running_network(const Client& api);

/// Downloads the manifests of the network's release, if one is due. A move leaves out their
/// settings, which the user may have changed. Says so if the release was not tested with that
/// minor version of Kubernetes. Throws Error as read_manifest() does.
void download_release(PodNetwork& network, unsigned minor, const Ports& ports);

/// Waits until the network's pods run that release, on all nodes that are up.
void await_release(const NetworkRelease& release, Millis limit, const Client& api,
                   const Clock& clock);

/// The pod network that the cluster has besides the built-in one, in words; "": none.
std::string foreign_network(const Client& api);

/// Throws Error (exit usage) if the cluster has another pod network than the wanted one, which
/// would then run beside it.
void refuse_second_network(const PodNetwork& wanted, const Client& api);

}  // namespace kcluster
