#pragma once
#include <span>
#include <string>
#include <vector>

#include "base/json.h"
#include "base/net.h"
#include "config/pod_network.h"

namespace kcluster {

struct NetworkRelease;

/// One file of a pod network, read and checked.
struct NetworkManifest {
  std::string name;    ///< ManifestSource::name()
  std::string sha256;  ///< of its text, in hex
  std::vector<Json> objects;
};

/// A choice with the content of its manifests.
struct PodNetwork {
  PodNetworkChoice choice;
  std::vector<NetworkManifest> manifests;
  /// Of a network that was chosen by its name, once choose_release() has found that one is due.
  const NetworkRelease* release = nullptr;
  std::string moves_from = {};                   ///< the release that runs; "": the network is new
  std::vector<std::string> interface_args = {};  ///< of the flannel that runs, which a move keeps
};

/// How the manifests' address ranges and the cluster's podSubnet were brought together.
struct FittedRanges {
  std::string pod_subnet;            ///< the one given, or else the manifests'
  std::vector<std::string> notices;  ///< what was taken or replaced, a sentence each
};

/// A running cluster cannot take its podSubnet from a manifest.
enum class PodSubnetIs { open, fixed };

/// Compares the ranges of Calico and flannel with `pod_subnet` and with the machines' networks. A
/// published default that overlaps one of those networks is replaced by `pod_subnet`, in the
/// objects only. Throws Error (exit usage) with both values for any other conflict.
FittedRanges fit_ranges(std::vector<NetworkManifest>& manifests, const Subnets& pod_subnet,
                        PodSubnetIs state, std::span<const Cidr> machine_networks);

/// The same for any network. The published ranges of a release that is installed by its name give
/// way to `pod_subnet`, or to a free range if that is empty and open.
FittedRanges fit_ranges(PodNetwork& network, const Subnets& pod_subnet, PodSubnetIs state,
                        std::span<const Cidr> machine_networks);

/// Adds those flags to flanneld, with the variable POD_IP that they may name. Any object but
/// flannel's DaemonSet stays as it is.
void set_flannel_interface(const std::vector<std::string>& args, Json& object);

/// The ranges that pods get their addresses from; empty: the manifests name none that is known.
std::vector<Cidr> declared_ranges(const std::vector<NetworkManifest>& manifests);

/// Throws Error (exit usage) for Calico's operator without the Installation that it waits for.
void require_complete_network(const std::vector<NetworkManifest>& manifests);

/// The file that this network writes into /etc/cni/net.d; "": not known.
std::string cni_file_of(const PodNetwork& network);

}  // namespace kcluster
