#pragma once
#include <set>
#include <string>
#include <vector>

#include "base/registry_login.h"
#include "kube/client.h"

namespace kcluster {

/// An image that a node needs before it can start an evicted pod.
struct ImagePull {
  std::string node, image;
  bool is_always_pulled = false;  ///< also if the node has it
  std::string workload, space;
  std::vector<std::string> secrets;  ///< the pod's imagePullSecrets
};

/// For the running pods that a drain of that node evicts while the `closed` nodes take none: on up
/// to three of the `reached` nodes that may get each, or else on its own node.
std::vector<ImagePull> pulls_for_drain(const std::string& drained,
                                       const std::vector<std::string>& closed,
                                       const std::set<std::string>& reached, const Client& api);

/// Those in a Secret that the kubelet would try for that image.
std::vector<RegistryLogin> logins_for(const std::string& image, const Json& secret);

}  // namespace kcluster
