#include "observe/tracked_objects.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"

namespace kcluster {
namespace {

constexpr std::string_view kTrackedObjects[] = {"configmap/coredns", "deployment/coredns",
                                                "service/kube-dns", "configmap/kube-proxy",
                                                "daemonset/kube-proxy"};

/// Without what autoscalers and `kubectl rollout restart` change.
Json tracked_part(const Json& object) {
  if (!object.contains("spec")) return {{"data", value_in(object, "/data")}};
  auto spec = object["spec"];
  spec.erase("replicas");
  if (value_in(spec, "/template/metadata/annotations").is_object()) {
    auto& metadata = spec["template"]["metadata"];
    metadata["annotations"].erase("kubectl.kubernetes.io/restartedAt");
    if (metadata["annotations"].empty()) metadata.erase("annotations");
  }
  return {{"spec", spec}};
}

void overlay(const Json& configured, Json& live) {
  if (configured.is_object() && live.is_object()) {
    for (const auto& [key, value] : configured.items())
      if (key == "selector" || key == "nodeSelector")
        live[key] = value;
      else
        overlay(value, live[key]);
  } else if (configured.is_array() && live.is_array() && !configured.empty() &&
             configured.front().is_object()) {
    for (std::size_t at = 0; at < configured.size(); ++at) overlay(configured[at], live[at]);
  } else if (!live.is_null() || configured != false) {  // the API server leaves out `false`
    live = configured;
  }
}

/// overlay() leaves null where it has looked for a field that stays absent.
void drop_nulls(Json& value) {
  if (!value.is_structured()) return;
  for (auto each = value.begin(); each != value.end();)
    if (each->is_null())
      each = value.erase(each);
    else
      drop_nulls(*each++);
}

std::string text_of_part(Json part) {
  drop_nulls(part);
  return write_yaml(part);
}

}  // namespace

std::map<std::string, std::string> tracked_objects(const Client& api) {
  std::map<std::string, std::string> all;
  for (const auto each : kTrackedObjects)
    if (const std::string name(each); const auto object = api.get(path_of_object(name)))
      all[name] = text_of_part(tracked_part(*object));
  return all;
}

std::string tracked_name(const Json& object) {
  const auto name = lower(string_in(object, "/kind")) + "/" + string_in(object, "/metadata/name");
  return std::ranges::count(kTrackedObjects, name) > 0 ? name : "";
}

std::string reader_of_object(const std::string& name) {
  return name.ends_with("/kube-proxy") ? "kube-proxy" : "coredns";
}

std::string path_of_object(const std::string& name) {
  const bool is_workload = name.starts_with("deployment/") || name.starts_with("daemonset/");
  return (is_workload ? "/apis/apps/v1" : "/api/v1") + std::string("/namespaces/kube-system/") +
         replace_text(name, "/", "s/");
}

bool is_tracked_object_path(const std::string& path) {
  return std::ranges::any_of(kTrackedObjects, [&](std::string_view name) {
    return path.substr(0, path.find('?')) == path_of_object(std::string(name));
  });
}

std::string with_configured_settings(const std::string& text, const Json& configured) {
  auto part = one_mapping(text, "the object").value_or(Json());
  overlay(tracked_part(configured), part);
  return text_of_part(part);
}

void set_tracked_text(const std::string& text, Json& object) {
  const auto replicas = value_in(object, "/spec/replicas");
  object.update(required(one_mapping(text, "the object"), "the result is not a YAML object"));
  if (!replicas.is_null()) object["spec"]["replicas"] = replicas;
}

}  // namespace kcluster
