#include "phases/etcd/undelete/put_back.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kube/server_side.h"
#include "phases/etcd/objects/comparison.h"
#include "phases/etcd/objects/relations.h"
#include "phases/etcd/undelete/claims.h"
#include "phases/etcd/undelete/sent_object.h"
#include "phases/etcd/undelete/services.h"
#include "workloads/volume_policy.h"

namespace kcluster {
namespace {

using Action = UndeleteStep::Action;

std::string deletion_words(const Json& live) {
  const auto obstacle = deletion_obstacle(live);
  return "it is still being deleted" + (obstacle.empty() ? "" : ": " + obstacle);
}

/// Kubernetes' own finalizers go when their reason does, and protect data until then.
std::string deletion_remedy(const Json& live, const SavedObject& saved) {
  const auto& finalizers = list_in(live, "/metadata/finalizers");
  const bool is_kubernetes = std::ranges::all_of(finalizers, [](const Json& each) {
    const auto name = string_in(each, "");
    return name.starts_with("kubernetes.io/") || name.find(".k8s.io") != std::string::npos ||
           name == "foregroundDeletion";
  });
  if (is_kubernetes) return "see what it waits for: kubectl describe " + saved.arguments();
  return fmt::format(
      R"(start that finalizer's controller, or skip its cleanup: kubectl patch {} --type=merge -p '{{"metadata":{{"finalizers":null}}}}')",
      saved.arguments());
}

/// If one client has written all fields by an update, a creation in its name brings that back.
std::optional<std::string> only_manager(const SavedObject& saved) {
  std::optional<std::string> manager = kFieldManager;
  int count = 0;
  for (const auto& entry : list_in(saved.object, "/metadata/managedFields")) {
    if (string_in(entry, "/subresource") == "status" && !saved.is_custom) continue;
    if (++count > 1 || string_in(entry, "/operation") != "Update") return std::nullopt;
    manager = string_in(entry, "/manager");
  }
  return manager;
}

bool requests_address(const SavedObject& saved, const Json& object) {
  return !annotation_in(object, address_request_of(saved)).empty();
}

bool needs_one_request(const UndeleteStep& step) {
  const auto& saved = step.of->saved;
  return only_manager(saved) && list_in(saved.object, "/metadata/ownerReferences").empty() &&
         !step.object.contains("status") && !requests_address(saved, step.object);
}

Json with_mark(Json object) {
  object["metadata"]["annotations"][kAwaitsOwners] = "true";
  return object;
}

Json replace_object(const UndeleteStep& step, Json live, const ObjectWriter& writer) {
  const auto wanted = with_mark(step.object);
  return writer.update(step.path(), std::move(live), [&](Json& next) {
    auto metadata = next["metadata"];
    auto annotations = wanted["metadata"]["annotations"];
    if (step.of->saved.kind() == "PersistentVolumeClaim" || is_account_token(wanted)) {
      // Only their metadata can change, and Kubernetes keeps their state in annotations.
      annotations = value_in(metadata, "/annotations");
      annotations.merge_patch(wanted["metadata"]["annotations"]);
    } else {
      next = wanted;
    }
    metadata["labels"] = value_in(wanted, "/metadata/labels");
    metadata["annotations"] = annotations;
    next["metadata"] = metadata;
  });
}

Json required_live(const UndeleteStep& step, const ObjectWriter& writer) {
  auto live = writer.read(step.path());
  if (!live) throw Error("it has been deleted since the plan was made");
  return *std::move(live);
}

Json change_volume(const UndeleteStep& step, const ObjectWriter& writer) {
  return writer.update(step.path(), required_live(step, writer), [&](Json& volume) {
    auto& spec = volume["spec"];
    if (spec["persistentVolumeReclaimPolicy"] != kRetain && !is_erased_with_claim(volume))
      throw Error("its removal has begun since the plan was made");
    spec["persistentVolumeReclaimPolicy"] = kRetain;
    if (step.action == Action::release)
      spec["claimRef"] = step.object["spec"]["claimRef"];
    else if (step.object["metadata"].contains("annotations"))
      volume["metadata"]["annotations"].merge_patch(step.object["metadata"]["annotations"]);
  });
}

/// The claim goes first, so that the pods' successors wait for the new one.
void delete_claim(const UndeleteStep& step, const ObjectWriter& writer) {
  writer.remove(step.path(), *step.of->live);
  for (const auto& pod : step.pods)
    writer.remove(object_path(known_resource("v1", "Pod").value(), pod), pod);
}

Json create_object(const UndeleteStep& step, const UndeleteChoices& choices,
                   const ObjectWriter& writer) {
  const auto& saved = step.of->saved;
  auto created =
      writer.create(step.path(), needs_one_request(step) ? step.object : with_mark(step.object),
                    only_manager(saved).value_or(kFieldManager));
  if (created) return *std::move(created);
  auto live = writer.read(step.path());
  if (!live) throw Silence("its deletion has only just ended");
  if (is_being_deleted(*live)) throw StillDeleting(*live, saved);
  // A controller has been quicker. Its object is compared with the backup at the end.
  const bool is_default_account = saved.kind() == "ServiceAccount" && saved.name() == "default";
  const bool can_change = saved.kind() != "Pod" && saved.kind() != "Job";
  if (is_default_account || (choices.replaces && can_change))
    return replace_object(step, *std::move(live), writer);
  return *std::move(live);
}

void add_owners(const SavedObject& saved, const OwnerUids& owners, Json& metadata) {
  auto references = list_in(metadata, "/ownerReferences");
  for (auto reference : list_in(saved.object, "/metadata/ownerReferences")) {
    // A reference to an owner that is gone would have the object deleted again.
    reference["uid"] = owners.at(string_in(reference, "/uid"));
    const bool is_in_the_way = std::ranges::any_of(references, [&](const Json& each) {
      return each.at("uid") == reference["uid"] ||
             (value_in(each, "/controller") == true && value_in(reference, "/controller") == true);
    });
    if (!string_in(reference, "/uid").empty() && !is_in_the_way) references.push_back(reference);
  }
  if (!references.empty()) metadata["ownerReferences"] = references;
}

}  // namespace

StillDeleting::StillDeleting(const Json& live, const SavedObject& saved)
    : Silence(deletion_words(live), deletion_remedy(live, saved)),
      since(parse_time(string_in(live, "/metadata/deletionTimestamp")).value_or(Time())) {}

Json put_back(const UndeleteStep& step, const UndeleteChoices& choices,
              const ObjectWriter& writer) {
  if (step.action == Action::retain || step.action == Action::release)
    return change_volume(step, writer);
  if (step.action == Action::recreate) delete_claim(step, writer);
  Json live;
  if (step.action == Action::adopt)
    live = required_live(step, writer);
  else if (step.action == Action::replace)
    live = replace_object(step, required_live(step, writer), writer);
  else
    live = create_object(step, choices, writer);
  if (!is_incomplete(step, live) || !step.object.contains("status")) return live;
  // At once, because an operator takes a resource without a status for a new one.
  const auto set_status = [&](Json& next) {
    next["status"] = status_to_send(step.of->saved, next);
  };
  const bool has_subresource = std::ranges::any_of(
      list_in(step.of->saved.object, "/metadata/managedFields"),
      [](const Json& entry) { return string_in(entry, "/subresource") == "status"; });
  const bool was_dropped = !live.contains("status");
  return writer.update(step.path(), std::move(live), set_status,
                       has_subresource || was_dropped ? "/status" : "");
}

bool is_incomplete(const UndeleteStep& step, const Json& live) {
  return step.action != Action::retain && step.action != Action::release &&
         !annotation_in(live, kAwaitsOwners).empty();
}

Json complete(const UndeleteStep& step, Json live, const OwnerUids& owners,
              const ObjectWriter& writer) {
  const auto& saved = step.of->saved;
  const auto request = address_request_of(saved);
  if (requests_address(saved, live)) live = required_live(step, writer);
  if (requests_address(saved, live) && outside_addresses(live) != outside_addresses(saved.object))
    throw Silence("MetalLB has not given it its address " + outside_addresses(saved.object),
                  fmt::format("to let it take another one: kubectl annotate {} {}-",
                              saved.arguments(), request));
  return writer.update(step.path(), std::move(live), [&](Json& next) {
    auto& metadata = next["metadata"];
    if (annotation_in(next, kAwaitsOwners).empty()) return;
    metadata["annotations"].erase(kAwaitsOwners);
    metadata["annotations"].erase(request);
    add_owners(saved, owners, metadata);
    if (const auto& managers = list_in(saved.object, "/metadata/managedFields"); !managers.empty())
      metadata["managedFields"] = managers;
  });
}

}  // namespace kcluster
