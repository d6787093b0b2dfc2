#pragma once
#include <string>
#include <vector>

#include "plan/pods/static_pod.h"

namespace kcluster {

/// A member of the cluster that an etcd is to join.
struct InitialMember {
  std::string name, peer_url;  ///< "cka-control", "https://192.168.1.20:2380"
};

/// The node's own etcd; local is false when the cluster uses an external one and the rest is empty.
struct EtcdPlan {
  bool local = true;
  StaticPodPlan pod;
  std::string data_dir;
  std::vector<PatchFile> patches;
};

/// etcd's --initial-cluster-state.
enum class InitialState { existing, created };

/// Members empty: the only one of a new cluster. Else all of them, this node included, in the
/// cluster's order.
EtcdPlan plan_etcd(const Config& settled, const Surroundings& around,
                   std::span<const InitialMember> members = {},
                   InitialState state = InitialState::existing);

/// "https://192.168.1.20:2379", where clients reach the etcd of that address.
std::string etcd_client_url(const std::string& address);
std::string etcd_peer_url(const std::string& address);

}  // namespace kcluster
