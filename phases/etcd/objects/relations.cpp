#include "phases/etcd/objects/relations.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/json_in.h"
#include "kube/discovery.h"

namespace kcluster {
namespace {

bool has_owner(const Json& object, const std::function<bool(const Json& reference)>& fits) {
  return std::ranges::any_of(list_in(object, "/metadata/ownerReferences"), fits);
}

/// The value of such a field is a name, an object with a name, or a list of those.
void add_references(const Json& value, const std::string& field, std::set<NeededObject>& found) {
  static const std::map<std::string, std::string> types{
      {"claimName", kClaimType},       {"serviceAccountName", "serviceaccounts"},
      {"secret", "secrets"},           {"secretName", "secrets"},
      {"secretRef", "secrets"},        {"secretKeyRef", "secrets"},
      {"imagePullSecrets", "secrets"}, {"configMap", "configmaps"},
      {"configMapRef", "configmaps"},  {"configMapKeyRef", "configmaps"}};
  if (const auto type = types.find(field); type != types.end())
    if (const auto name = string_in(value, value.is_string() ? "" : "/name"); !name.empty())
      found.emplace(type->second, name);
  if (!value.is_structured()) return;
  for (const auto& each : value.items())
    add_references(each.value(), value.is_array() ? field : each.key(), found);
}

void add_template_claims(const SavedObject& set, std::set<NeededObject>& found) {
  const auto first = set.object.value("/spec/ordinals/start"_json_pointer, 0LL);
  const auto count = set.object.value("/spec/replicas"_json_pointer, 1LL);
  for (const auto& each : list_in(set.object, "/spec/volumeClaimTemplates"))
    for (auto ordinal = first; ordinal < first + count; ++ordinal)
      found.emplace(kClaimType, fmt::format("{}-{}-{}", string_in(each, "/metadata/name"),
                                            set.name(), ordinal));
}

}  // namespace

bool is_made_by_controller(const SavedObject& saved) {
  const auto& object = saved.object;
  const auto kind = saved.kind();
  if (kind == "Event" || kind == "Lease" || kind == "ControllerRevision") return true;
  if (kind == "ConfigMap") return saved.name() == "kube-root-ca.crt";
  if (kind == "Endpoints")
    return !string_in(object, "/metadata/labels/endpoints.kubernetes.io~1managed-by").empty();
  if (kind == "PersistentVolumeClaim")  // of a generic ephemeral volume
    return has_owner(object, [](const Json& each) { return string_in(each, "/kind") == "Pod"; });
  return (kind == "Pod" || kind == "ReplicaSet" || kind == "Job" || kind == "EndpointSlice") &&
         has_owner(object, [](const Json& each) { return value_in(each, "/controller") == true; });
}

bool is_workload(const SavedObject& saved) {
  constexpr std::string_view kKinds[] = {"Pod",        "ReplicaSet",  "ReplicationController",
                                         "Deployment", "StatefulSet", "DaemonSet",
                                         "Job",        "CronJob"};
  return std::ranges::count(kKinds, saved.kind()) > 0;
}

bool is_guard(const SavedObject& saved) {
  const auto& kind = saved.resource.kind;
  return kind.ends_with("NetworkPolicy") || kind == "AuthorizationPolicy" || kind == "LimitRange";
}

bool is_account_token(const Json& object) {
  return string_in(object, "/kind") == "Secret" &&
         string_in(object, "/type") == "kubernetes.io/service-account-token";
}

std::set<NeededObject> references_of(const SavedObject& saved) {
  const auto& object = saved.object;
  std::set<NeededObject> found;
  const auto add = [&](const std::string& type, const std::string& name) {
    if (!name.empty()) found.emplace(type, name);
  };
  add("namespaces", saved.space());
  if (saved.is_custom) add(kDefinitionType, saved.type());
  if (saved.is_custom || is_workload(saved)) add_references(value_in(object, "/spec"), "", found);
  if (saved.kind() == "StatefulSet") add_template_claims(saved, found);
  if (saved.kind() == "PersistentVolumeClaim")
    add("persistentvolumes", string_in(object, "/spec/volumeName"));
  if (is_account_token(object))
    add("serviceaccounts", annotation_in(object, "kubernetes.io/service-account.name"));
  if (const auto group = api_group(object); group.ends_with("projectcalico.org"))
    add("tiers." + group, string_in(object, "/spec/tier"));
  return found;
}

}  // namespace kcluster
