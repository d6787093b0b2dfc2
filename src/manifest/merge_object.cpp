#include "manifest/merge_object.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kubernetes/names.h"
#include "manifest/addons.h"
#include "manifest/merge.h"

namespace kcluster {
namespace {

/// Annotations that the cluster itself keeps.
constexpr const char* kQuiet[] = {"deployment.kubernetes.io/", "deprecated.daemonset.",
                                  "kubectl.kubernetes.io/", "kcluster/"};

/// What the API server fills in. A value that is missing here is only reported as kept.
bool is_servers_default(const std::string& key, const Json& value) {
  static const Json defaults = Json::parse(R"({
    "revisionHistoryLimit": [10], "progressDeadlineSeconds": [600], "maxSurge": ["25%", 0],
    "maxUnavailable": [1], "restartPolicy": ["Always"], "schedulerName": ["default-scheduler"],
    "dnsPolicy": ["ClusterFirst"], "terminationGracePeriodSeconds": [30],
    "terminationMessagePath": ["/dev/termination-log"], "terminationMessagePolicy": ["File"],
    "periodSeconds": [10], "timeoutSeconds": [1], "successThreshold": [1], "failureThreshold": [3],
    "defaultMode": [420], "apiVersion": ["v1"], "type": ["", "ClusterIP"],
    "sessionAffinity": ["None"], "internalTrafficPolicy": ["Cluster"],
    "ipFamilyPolicy": ["SingleStack"], "serviceAccount": null, "clusterIPs": null,
    "ipFamilies": null})");
  if (std::ranges::any_of(kQuiet, [&](const char* start) { return key.starts_with(start); }))
    return true;
  const auto known = defaults.find(key);
  if (known == defaults.end()) return false;
  return known->is_null() || std::find(known->begin(), known->end(), value) != known->end();
}

bool is_users_edit(const LiveEdit& edit) {
  const auto& [before, after, live] = edit.values;
  const auto& path = edit.path;
  if (path.front() == "metadata" && path.size() > 1)
    if (path[1] != "labels" && path[1] != "annotations") return false;
  if (path.front() == "status" || (live.is_null() && before.empty())) return false;
  if (path.front() == "subjects") {  // the API server derives their apiGroup from their kind
    auto subjects = live;
    for (auto& subject : subjects) subject.erase("apiGroup");
    return subjects != before;
  }
  return !before.is_null() || !is_servers_default(path.back(), live);
}

/// Without the levels that nearly every place has. A word of a command may be a secret value.
std::string place_of(const LiveEdit& edit, const std::string& container) {
  auto path = edit.path;
  const auto skip = [&](const std::vector<std::string>& levels) {
    if (path.size() > levels.size() && std::equal(levels.begin(), levels.end(), path.begin()))
      path.erase(path.begin(), path.begin() + std::ssize(levels));
  };
  skip({"spec"});
  skip({"template", "spec"});
  skip({"containers", container});
  if (path.size() != 2 || (path[0] != "command" && path[0] != "args")) return join(path, ".");
  return path[1].starts_with('-') ? "argument " + path[1] : "an argument's value";
}

ManualChange conflict_of(const std::string& component, std::string name, const LiveEdit& edit) {
  return {.component = component,
          .name = std::move(name),
          .configured = value_text(edit.values.after),
          .here = value_text(edit.values.live),
          .is_conflict = true};
}

/// nullptr: it has no such container.
Json* image_in(Json& workload, const std::string& container) {
  const Json::json_pointer containers("/spec/template/spec/containers");
  if (!workload.contains(containers)) return nullptr;
  for (auto& each : workload[containers])
    if (string_in(each, "/name") == container) return &each["image"];
  return nullptr;
}

/// Images have a rule of their own. Its result goes into every form, so that no merge changes it.
std::optional<ManualChange> settle_image(const std::string& component, ObjectVersions& versions) {
  auto *live = image_in(versions.live, component), *after = image_in(versions.after, component);
  auto* patched = image_in(versions.patched, component);
  if (live == nullptr || after == nullptr || patched == nullptr) return std::nullopt;
  MergedImage merged{string_in(*patched, ""), std::nullopt};
  if (*patched == *after)
    merged = merge_image(component, {string_in(*live, ""), merged.image, versions.plain_image},
                         versions.images);
  *live = *after = *patched = *image_in(versions.before, component) = merged.image;
  return merged.change;
}

}  // namespace

MergedObject merge_object(const std::string& component, ObjectVersions versions) {
  MergedObject result;
  if (auto image = settle_image(component, versions)) {
    if (image->kept) result.kept.push_back("image " + image->here.value_or(""));
    if (!image->kept || image->is_conflict) result.notable.push_back(*std::move(image));
  }
  const auto merged = apply_difference({versions.before, versions.after, versions.live});
  result.object =
      apply_difference({versions.after, versions.patched, merged.value}, OnConflict::take_after)
          .value;
  const auto patches = apply_difference({versions.after, versions.after, versions.patched}).edits;
  for (const auto& edit : merged.edits) {
    if (!is_users_edit(edit) || std::ranges::count(patches, edit.path, &LiveEdit::path) > 0)
      continue;
    const auto place = place_of(edit, component);
    result.kept.push_back(edit.values.live.is_null() ? place + " (removed)" : place);
    if (edit.is_conflict()) result.notable.push_back(conflict_of(component, place, edit));
  }
  return result;
}

MergedObject merge_config_map(const std::string& component, const std::string& key,
                              const ObjectVersions& versions) {
  MergedObject result{versions.live, {}, {}};
  const auto text = string_in(versions.live, "/data/" + key);
  const auto live = attempt([&] { return one_mapping(text, key); }).value.value_or(std::nullopt);
  if (!live) return result;
  const auto merged = apply_difference({versions.before, versions.after, *live});
  for (const auto& edit : merged.edits)
    if (edit.is_conflict() && !edit.values.live.is_null())
      result.notable.push_back(conflict_of(component, join(edit.path, "."), edit));
  if (merged.value == *live) return result;
  const auto next = write_yaml(merged.value);
  result.object["data"][key] = text.ends_with('\n') ? next : std::string(trim(next));
  auto generated = versions.live;
  mark_as_generated(generated);
  if (generated == versions.live) mark_as_generated(result.object);
  return result;
}

}  // namespace kcluster
