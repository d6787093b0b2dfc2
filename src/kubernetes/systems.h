#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace kcluster {

/// A release of a distribution that the set-up scripts support, on one architecture.
struct NodeSystem {
  std::string id, codename, architecture;  ///< "debian", "bookworm", "amd64"
};

/// "debian-12/amd64", from the text of /etc/os-release.
std::string system_name(std::string_view os_release, std::string_view cpu);
/// nullopt for a system that is not supported.
std::optional<NodeSystem> find_system(std::string_view name);
/// What follows the slash of such a name.
std::string architecture_of(std::string_view name);

inline constexpr const char* kSystemNames =
    "use debian-12, debian-13, ubuntu-22.04, ubuntu-24.04 or ubuntu-26.04, followed by /amd64 or "
    "/arm64";

}  // namespace kcluster
