#include "phases/etcd/undelete/sent_object.h"

#include <algorithm>

#include "base/json_in.h"
#include "phases/etcd/objects/relations.h"

namespace kcluster {
namespace {

void erase_keys(Json& parent, const char* field, std::initializer_list<const char*> keys) {
  if (!parent.contains(field)) return;
  for (const auto* key : keys) parent[field].erase(key);
}

/// The scheduler's binding has no field owner.
bool has_chosen_node(const Json& pod) {
  return std::ranges::any_of(list_in(pod, "/metadata/managedFields"), [](const Json& entry) {
    return value_in(entry, "/fieldsV1/f:spec").contains("f:nodeName");
  });
}

void forget_old_job(Json& job) {
  if (value_in(job, "/spec/manualSelector") == true) return;
  erase_keys(job, "spec", {"selector"});
  for (auto* metadata : {&job["metadata"], &job["spec"]["template"]["metadata"]})
    erase_keys(*metadata, "labels", {"controller-uid", "batch.kubernetes.io/controller-uid"});
}

/// A controller compares these with the generation, which starts again at 1.
void renumber_generations(Json& value, const Json& saved, const Json& live) {
  if (!value.is_structured()) return;
  for (const auto& each : value.items())
    if (each.key() == "observedGeneration" && each.value().is_number())
      each.value() = each.value() == saved && live.is_number() ? live : Json(0);
    else
      renumber_generations(each.value(), saved, live);
}

}  // namespace

Json object_to_send(const SavedObject& saved) {
  auto object = saved.object;
  const auto kind = saved.kind();
  if (!saved.is_custom) object.erase("status");
  erase_keys(object, "metadata",
             {"uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp",
              "deletionGracePeriodSeconds", "managedFields", "ownerReferences", "selfLink"});
  auto& metadata = object["metadata"];
  erase_keys(metadata, "annotations",
             {"pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller",
              "volume.kubernetes.io/selected-node", "kubernetes.io/service-account.uid"});
  if (metadata.contains("finalizers"))
    std::erase_if(metadata["finalizers"].get_ref<Json::array_t&>(), [](const Json& each) {
      return each == "foregroundDeletion" || each == "orphan";
    });
  if (kind == "Deployment")
    erase_keys(metadata, "annotations", {"deployment.kubernetes.io/revision"});
  if (kind == "Pod") erase_keys(object, "spec", {"priority", "ephemeralContainers"});
  if (kind == "Pod" && !has_chosen_node(saved.object)) erase_keys(object, "spec", {"nodeName"});
  if (kind == "Job") forget_old_job(object);
  if (is_account_token(object)) object.erase("data");
  return object;
}

Json status_to_send(const SavedObject& saved, const Json& live) {
  auto status = saved.is_custom ? value_in(saved.object, "/status") : Json();
  renumber_generations(status, value_in(saved.object, "/metadata/generation"),
                       value_in(live, "/metadata/generation"));
  return status;
}

}  // namespace kcluster
