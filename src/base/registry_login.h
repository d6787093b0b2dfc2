#pragma once
#include <string>

namespace kcluster {

/// One entry of a pull Secret. Without a user, the pull is anonymous.
struct RegistryLogin {
  std::string user = {}, password = {};
  bool operator==(const RegistryLogin&) const = default;
};

}  // namespace kcluster
