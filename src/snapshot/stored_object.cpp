#include "snapshot/stored_object.h"

#include <vector>

#include "base/json_in.h"
#include "snapshot/message.h"
#include "snapshot/message_fields.h"

namespace kcluster {
namespace {

constexpr std::string_view kMagic("k8s\0", 4);
constexpr std::uint64_t kRaw = 2;                         // of runtime.Unknown
constexpr std::uint64_t kMetadata = 1, kUid = 5;          // of every object, and of its ObjectMeta
constexpr std::uint64_t kData = 2;                        // of a ConfigMap
constexpr std::uint64_t kKey = 1, kValue = 2;             // of a map's entry
constexpr std::uint64_t kLabels = 11, kAnnotations = 12;  // of ObjectMeta
constexpr std::uint64_t kSpec = 2, kStatus = 3;           // of a Node and a Pod
constexpr std::uint64_t kUnschedulable = 4, kTaints = 5, kPodCidrs = 7;  // of NodeSpec
constexpr std::uint64_t kEffect = 3;                                     // of a Taint
constexpr std::uint64_t kAddresses = 5, kPodIp = 6;  // of NodeStatus, and of PodStatus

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

Json string_map(std::string_view message, std::uint64_t number) {
  auto map = Json::object();
  for (const auto& entry : fields(message, number)) map[field(entry, kKey)] = field(entry, kValue);
  return map;
}

Json node_spec(std::string_view message) {
  Json spec{{"podCIDRs", fields(message, kPodCidrs)}};
  for (const auto& each : fields(message, kTaints)) {
    Json taint{{"key", field(each, kKey)}, {"effect", field(each, kEffect)}};
    if (const auto value = field(each, kValue); !value.empty()) taint["value"] = value;
    spec["taints"].push_back(taint);
  }
  const auto take_flag = [&](std::uint64_t number, std::uint64_t value) {
    if (number == kUnschedulable && value != 0) spec["unschedulable"] = true;
  };
  MessageReader(take_flag, [](std::uint64_t, std::string_view) {}).add(message);
  return spec;
}

}  // namespace

Json stored_node(std::string_view value) {
  const auto object = object_in(value);
  if (object.empty()) return {};
  const auto metadata = field(object, kMetadata);
  Json node{{"metadata",
             {{"labels", string_map(metadata, kLabels)},
              {"annotations", string_map(metadata, kAnnotations)}}},
            {"spec", node_spec(field(object, kSpec))}};
  for (const auto& each : fields(field(object, kStatus), kAddresses))
    node["status"]["addresses"].push_back(
        {{"type", field(each, kKey)}, {"address", field(each, kValue)}});
  // A snapshot's bytes need not be UTF-8.
  return Json::parse(node.dump(-1, ' ', false, Json::error_handler_t::replace));
}

std::string stored_pod_address(std::string_view value) {
  return field(field(object_in(value), kStatus), kPodIp);
}

std::string stored_uid(std::string_view value) {
  return field(field(object_in(value), kMetadata), kUid);
}

StoredMarks stored_marks(std::string_view value) {
  constexpr std::uint64_t kDeletionTimestamp = 9, kOwnerReferences = 13;
  if (value.starts_with('{')) {
    if (value.find("\"deletionTimestamp\"") == value.npos &&
        value.find("\"ownerReferences\"") == value.npos)
      return {};
    const auto object = parse_json(value);
    return {!string_in(object, "/metadata/deletionTimestamp").empty(),
            !list_in(object, "/metadata/ownerReferences").empty()};
  }
  const auto metadata = field(object_in(value), kMetadata);
  return {!field(metadata, kDeletionTimestamp).empty(), !field(metadata, kOwnerReferences).empty()};
}

std::int64_t stored_renewal_time(std::string_view value) {
  constexpr unsigned kRenewTime = 4, kSeconds = 1;
  const auto time = field(field(object_in(value), kSpec), kRenewTime);
  return MessageFields(time).number(kSeconds);
}

std::optional<std::string> stored_config_map_data(std::string_view value, std::string_view key) {
  for (const auto& entry : fields(object_in(value), kData))
    if (field(entry, kKey) == key) return field(entry, kValue);
  return std::nullopt;
}

std::vector<std::string> stored_pod_images(std::string_view value) {
  constexpr std::uint64_t kContainers = 2, kInitContainers = 20, kImage = 2;
  const auto pod = object_in(value);
  std::vector<std::string> images;
  if (string_map(field(pod, kMetadata), kAnnotations).contains("kubernetes.io/config.mirror"))
    return images;
  for (const auto list : {kContainers, kInitContainers})
    for (const auto& container : fields(field(pod, kSpec), list))
      images.push_back(field(container, kImage));
  return images;
}

}  // namespace kcluster
