#pragma once
#include <string_view>

namespace kcluster {

constexpr bool has_yaml_extension(std::string_view name) {
  return name.ends_with(".yaml") || name.ends_with(".yml");
}

/// The files that kubectl reads from a directory.
constexpr bool has_manifest_extension(std::string_view name) {
  return has_yaml_extension(name) || name.ends_with(".json");
}

}  // namespace kcluster
