#include "snapshot/stored_object.h"

#include <vector>

#include "snapshot/message.h"

namespace kcluster {
namespace {

constexpr std::string_view kMagic("k8s\0", 4);
constexpr std::uint64_t kRaw = 2;                 // of runtime.Unknown
constexpr std::uint64_t kMetadata = 1, kUid = 5;  // of every object, and of its ObjectMeta
constexpr std::uint64_t kData = 2;                // of a ConfigMap
constexpr std::uint64_t kKey = 1, kValue = 2;     // of a map's entry

std::vector<std::string> fields(std::string_view message, std::uint64_t number) {
  std::vector<std::string> found;
  MessageReader([](std::uint64_t, std::uint64_t) {},
                [&](std::uint64_t field, std::string_view bytes) {
                  if (field == number) found.emplace_back(bytes);
                })
      .add(message);
  return found;
}

std::string field(std::string_view message, std::uint64_t number) {
  const auto found = fields(message, number);
  return found.empty() ? "" : found.front();
}

std::string object_in(std::string_view value) {
  return value.starts_with(kMagic) ? field(value.substr(kMagic.size()), kRaw) : "";
}

}  // namespace

std::string stored_uid(std::string_view value) {
  return field(field(object_in(value), kMetadata), kUid);
}

std::optional<std::string> stored_config_map_data(std::string_view value, std::string_view key) {
  for (const auto& entry : fields(object_in(value), kData))
    if (field(entry, kKey) == key) return field(entry, kValue);
  return std::nullopt;
}

}  // namespace kcluster
