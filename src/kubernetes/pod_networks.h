#pragma once
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "kubernetes/versions.h"

/// What the well-known pod networks put on a node.
namespace kcluster {

namespace cni {
inline constexpr const char* directory = "/etc/cni/net.d";
inline constexpr const char* results = "/var/lib/cni/results";  ///< libcni's, for every runtime
/// A file for each address that the built-in network has given out, with the ID of its sandbox.
inline constexpr const char* bridge_addresses = "/var/lib/cni/networks/kcluster";
/// The name of the configuration under which `check` has seen a policy deny a connection.
inline constexpr const char* seen_to_enforce = "/run/kcluster/policies-enforced";
inline constexpr const char* bridge_file = "10-kcluster.conflist";
inline constexpr const char* calico_file = "10-calico.conflist";
inline constexpr const char* flannel_file = "10-flannel.conflist";
}  // namespace cni

/// The network that writes this file of cni::directory ("Calico"); "" for any other file.
std::string_view network_of_cni_file(std::string_view name);

/// A well-known pod network, by the name of its DaemonSet.
struct NetworkAgent {
  std::string_view daemon_set, network;
  bool enforces_policies = true;
};
std::span<const NetworkAgent> network_agents();
/// nullptr for any other name.
const NetworkAgent* find_network_agent(std::string_view daemon_set);

/// The `kind` in the ConfigMap of the built-in network while `apply` moves the cluster to Calico.
/// No node joins that network any more, whichever version of kcluster it has.
inline constexpr const char* kMovingToCalico = "moving to calico";
inline constexpr const char* kMoveToCalico =
    "set `podNetwork: calico` in the Machines file, and run `kcluster apply`; `kcluster config "
    "print machines` prints that file";
/// Calico's plugin sets it on each pod that it has given an address.
inline constexpr const char* kCalicoAddressAnnotation = "cni.projectcalico.org/podIP";

/// The remedy wherever the built-in network's direct routes do not work.
inline constexpr const char* kUseVxlan =
    "use the built-in network across routers: `podNetwork: vxlan` in the file of `apply`, or on a "
    "control plane `kcluster init phase pod-network --pod-network vxlan`";

/// In the ConfigMap of the built-in network: "true" or "false".
inline constexpr const char* kTunnelOffloadKey = "checksumOffload";
/// How the user changes that, as a remedy. `network` is "vxlan" or "vxlan:PORT".
std::string set_tunnel_offload(std::string_view network, bool offload);

/// A published release of a pod network that users can choose by its name.
struct NetworkRelease {
  struct File {
    std::string_view name, sha256;  ///< both empty if the release needs no such file
  };
  std::string_view network, title;  ///< "calico", "Calico"
  std::string_view version;         ///< "v3.32.1"
  /// The minor versions of Kubernetes that its project has tested it with; 0: it names no limit.
  unsigned oldest = 0, newest = 0;
  std::string_view directory;  ///< the URL of its files, with {} for the version
  std::string_view space;      ///< the namespace in which its DaemonSet runs
  /// An installation applies `programs` and `settings`, and a move from an earlier release
  /// `definitions` and `programs`.
  File programs = {}, settings = {}, definitions = {};

  std::string url_of(const File& file) const;
  /// Those that its operator starts, and its manifests do not name.
  std::vector<std::string> operator_images() const;
  /// Those of them without which no pod on a node gets an address.
  std::vector<std::string> node_images() const;
};

/// Oldest first; none for any other name than "calico" and "flannel".
std::span<const NetworkRelease> releases_of(std::string_view network);
/// The newest one for which that minor version of Kubernetes is not too old; nullptr: none.
const NetworkRelease* fitting_release(std::string_view network, unsigned minor);

/// The release of an add-on that users can choose by its name; nullptr for any other name.
/// metrics-server has no file, because its objects are a template.
const NetworkRelease* named_addon(std::string_view name);

/// Whether the interface belongs to a pod network or to kube-proxy, or is the loopback: its
/// addresses and routes say nothing about the machine's own networks.
bool is_pod_interface(std::string_view name);

/// The newest minor version of Kubernetes that this Calico was tested with; nullopt: it is newer
/// than any that kcluster knows.
std::optional<unsigned> newest_minor_for_calico(const Version& calico);

/// Whether it is one of the empty files with which the packages of pkgs.k8s.io keep a directory.
bool is_package_placeholder(std::string_view name);

}  // namespace kcluster
