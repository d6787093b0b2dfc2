#include "phases/etcd/objects/comparison.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "phases/etcd/objects/relations.h"

namespace kcluster {
namespace {

/// Kubernetes keeps its own books in these labels and annotations.
constexpr const char* kBookkeeping[] = {"batch.kubernetes.io/controller-uid",
                                        "controller-uid",
                                        "deployment.kubernetes.io/revision",
                                        "deprecated.daemonset.template.generation",
                                        "endpoints.kubernetes.io/last-change-trigger-time",
                                        "kubernetes.io/legacy-token-last-used",
                                        "kubernetes.io/service-account.uid",
                                        "pv.kubernetes.io/bind-completed",
                                        "pv.kubernetes.io/bound-by-controller",
                                        "volume.beta.kubernetes.io/storage-provisioner",
                                        "volume.kubernetes.io/selected-node",
                                        "volume.kubernetes.io/storage-provisioner"};

Json compared_metadata(const Json& metadata) {
  Json compared;
  for (const auto* field : {"labels", "annotations"}) {
    auto& entries = compared[field];
    entries = value_in(metadata, std::string("/") + field);
    if (!entries.is_object()) entries = Json::object();
    for (const auto* key : kBookkeeping) entries.erase(key);
  }
  return compared;
}

std::string field_words(const std::string& pointer, const Json& saved, const Json& live) {
  auto field = replace_text(replace_text(pointer.substr(1), "/", "."), "~1", "/");
  if (field.ends_with(".-")) field.resize(field.size() - 2);  // the end of a list
  const auto &then = value_in(saved, pointer), &now = value_in(live, pointer);
  const auto can_show = [&](const Json& value) {
    const bool is_image = pointer.starts_with("/spec/") && pointer.ends_with("/image");
    return value.is_number() || value.is_boolean() || (value.is_string() && is_image);
  };
  if (!can_show(then) || !can_show(now)) return field;
  return fmt::format("{} ({}, now {})", field, then.dump(), now.dump());
}

}  // namespace

Json compared_part(const std::string& kind, Json object) {
  if (is_account_token(object)) object.erase("data");
  object["metadata"] = compared_metadata(object["metadata"]);
  for (const auto* key : {"apiVersion", "kind", "status"}) object.erase(key);
  // The specs of these name their node or their UID, and can hardly change.
  if (kind == "Pod" || kind == "Job" || kind == "Namespace") object.erase("spec");
  if (kind == "ClusterRole" && object.contains("aggregationRule")) object.erase("rules");
  if (kind == "PersistentVolumeClaim")
    object["spec"] = {{"volumeName", string_in(object, "/spec/volumeName")}};
  if (kind == "PersistentVolume" && value_in(object, "/spec").contains("claimRef"))
    for (const auto* key : {"uid", "resourceVersion"}) object["spec"]["claimRef"].erase(key);
  if (kind == "Service" && object.contains("spec"))
    for (const auto* key : {"clusterIP", "clusterIPs"}) object["spec"].erase(key);
  return object;
}

std::string outside_addresses(const Json& service) {
  std::vector<std::string> all;
  for (const auto& each : list_in(service, "/status/loadBalancer/ingress"))
    all.push_back(string_in(each, each.contains("ip") ? "/ip" : "/hostname"));
  std::ranges::sort(all);
  return join(all, ",");
}

std::vector<FieldDifference> differences(const SavedObject& saved, const Json& live) {
  const auto then = compared_part(saved.kind(), saved.object);
  const auto now = compared_part(saved.kind(), live);
  std::vector<FieldDifference> found;
  for (const auto& change : Json::diff(then, now)) {
    const std::string pointer = change.at("path");
    // An undelete sets that, so that no data is erased.
    if (pointer == "/spec/persistentVolumeReclaimPolicy" && value_in(now, pointer) == "Retain")
      continue;
    const bool is_addition = change.at("op") == "add";
    const bool is_routine =
        pointer.starts_with("/metadata/annotations/") || pointer == "/spec/replicas";
    found.push_back({field_words(pointer, then, now), is_addition, !is_addition && !is_routine});
  }
  if (saved.kind() == "Service") {
    const auto before = outside_addresses(saved.object), after = outside_addresses(live);
    if (!before.empty() && !after.empty() && before != after)
      found.insert(found.begin(),
                   {fmt::format("address ({}, now {})", before, after), false, true});
  }
  std::ranges::stable_partition(found, &FieldDifference::is_loss);
  return found;
}

std::string differences_text(const std::vector<FieldDifference>& all) {
  constexpr std::size_t kShown = 3;
  std::vector<std::string> words;
  for (const auto& each : all)
    if (std::ranges::count(words, each.words) == 0) words.push_back(each.words);
  if (words.size() <= kShown) return join(words, ", ");
  return fmt::format("{} and {} more", join(std::span(words).first(kShown), ", "),
                     words.size() - kShown);
}

}  // namespace kcluster
