#pragma once
#include <map>
#include <string>
#include <vector>

namespace kcluster {

/// What the Machines file's `users` gives to one person or job.
struct UserGrant {
  std::string role;                          ///< a ClusterRole
  std::vector<std::string> namespaces = {};  ///< none: in the whole cluster

  bool operator==(const UserGrant&) const = default;
};

/// By name.
using UserGrants = std::map<std::string, UserGrant>;

}  // namespace kcluster
