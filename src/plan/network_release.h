#pragma once
#include <optional>
#include <string>
#include <vector>

#include "kubernetes/pod_networks.h"
#include "plan/network_manifest.h"

/// What `calico` and `flannel` as a pod network's name mean for a cluster.
namespace kcluster {

/// A well-known pod network whose DaemonSet is in the cluster.
struct RunningNetwork {
  std::string network;             ///< "calico", "flannel", "cilium"
  std::string space;               ///< the DaemonSet's namespace
  std::optional<Version> version;  ///< nullopt: its image has no such tag
  bool is_rolling_out = false;     ///< some of its pods are from before the last change
  std::vector<std::string> interface_args = {};  ///< flannel's, such as "--iface=eth1"
  std::vector<std::string> admin_policies = {};  ///< as "KIND/NAME", of the kinds before v3.32
};

/// Sets the network's `release` and `moves_from`, unless nothing is due: a network that runs moves
/// only to a release that the choice names. `minor` is that of the cluster's Kubernetes. Throws
/// Error (exit usage) for an unknown or unfitting release, for a downgrade, and if the cluster has
/// another network.
void choose_release(PodNetwork& network, const std::optional<RunningNetwork>& running,
                    unsigned minor);

/// From /proc/cpuinfo.
bool lacks_x86_64_v2(std::string_view cpuinfo);
/// Throws Error (exit preflight) if that version of Calico needs x86-64-v2.
void refuse_old_processor(const std::optional<Version>& calico);

/// Throws Error (exit usage) with the known releases if the choice names another one.
void require_known_release(const PodNetworkChoice& choice);

/// The files that bring the cluster to the network's release, in their order, with checksums.
std::vector<ManifestSource> release_sources(const PodNetwork& network);

/// What the cluster's receipt says once that release has been applied. It is the same as after
/// its files were named by their URLs.
std::string release_receipt(const NetworkRelease& release);
/// Whether the receipt is that of the release that the choice names, or of any if it names none.
bool is_receipt_of(const PodNetworkChoice& choice, const std::string& receipt);

}  // namespace kcluster
