#pragma once
#include <string>
#include <vector>

namespace kcluster {

/// For an API server that is alone: it is killed at once. If it stopped in order, it would take
/// itself out of the `kubernetes` Service, and kube-proxy would learn of its return only after a
/// back-off.
inline constexpr unsigned kNoGrace = 0;

/// Static pods that are taken off a node for a while.
struct AsidePlan {
  std::vector<std::string> pods;  ///< by component, "kube-apiserver"; each has NAME.yaml
  std::string folder;             ///< where their manifests lie meanwhile
  std::string cri_socket;
  std::string program;  ///< path of kcluster itself, for the units that end the rest
  unsigned grace = 5;   ///< seconds that their containers have to end in; etcd has ten at least
};

}  // namespace kcluster
