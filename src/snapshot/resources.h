#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "snapshot/bolt_walk.h"

namespace kcluster {

/// Under which prefix the API server keeps objects of this key's kind: "/registry/pods/", and with
/// two parts where the first is a group or one of the core's own: "/registry/example.com/widgets/",
/// "/registry/services/specs/". "": it is none of those.
std::string_view resource_prefix(std::string_view key);

/// Living keys of a database.
struct ResourceCounts {
  std::map<std::string, std::uint64_t> by_prefix;  ///< most_resources of them at most
  std::uint64_t keys = 0;                          ///< with those of no prefix
};
inline constexpr std::size_t most_resources = 5000;

/// A living key with the first bytes of its value.
using VisitKey = std::function<void(std::string_view key, std::string_view head)>;

/// Whether the visitor gets all of that key's value.
using WantsValue = std::function<bool(std::string_view key)>;

/// Of a database that was found sound. Memory does not grow with it.
ResourceCounts count_resources(const BoltFile& file, const VisitKey& visit = {},
                               const WantsValue& wants_value = {});

}  // namespace kcluster
