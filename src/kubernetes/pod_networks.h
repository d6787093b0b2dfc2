#pragma once
#include <optional>
#include <string_view>

#include "kubernetes/versions.h"

/// What the well-known pod networks put on a node.
namespace kcluster {

namespace cni {
inline constexpr const char* directory = "/etc/cni/net.d";
inline constexpr const char* bridge_file = "10-kcluster.conflist";
inline constexpr const char* calico_file = "10-calico.conflist";
inline constexpr const char* flannel_file = "10-flannel.conflist";
}  // namespace cni

/// The network that writes this file of cni::directory ("Calico"); "" for any other file.
std::string_view network_of_cni_file(std::string_view name);

/// The remedy wherever the built-in network's direct routes do not work.
inline constexpr const char* kUseVxlan =
    "use the built-in network across routers: `podNetwork: vxlan` in the file of `apply`, or on a "
    "control plane `kcluster init phase pod-network --pod-network vxlan`";

/// Whether the interface belongs to a pod network or to kube-proxy, or is the loopback: its
/// addresses and routes say nothing about the machine's own networks.
bool is_pod_interface(std::string_view name);

/// The newest minor version of Kubernetes that this Calico was tested with; nullopt: none that
/// kcluster knows is too new for it.
std::optional<unsigned> newest_minor_for_calico(const Version& calico);

/// Whether it is one of the empty files with which the packages of pkgs.k8s.io keep a directory.
bool is_package_placeholder(std::string_view name);

}  // namespace kcluster
