#include "phases/etcd/undelete_plan.h"

#include <algorithm>
#include <array>
#include <set>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/resource.h"
#include "kube/rollout.h"
#include "phases/etcd/backup_objects.h"

namespace kcluster {
namespace {

using Action = UndeleteStep::Action;
using Object = UndeleteInput::Object;

bool is_one_of(const std::string& word, std::initializer_list<const char*> words) {
  return std::ranges::count(words, word) > 0;
}

void erase_annotations(Json& object, std::initializer_list<const char*> keys) {
  if (!object["metadata"].contains("annotations")) return;
  for (const auto* key : keys) object["metadata"]["annotations"].erase(key);
}

/// What pods need comes before them, and a quota last, because a new one admits nothing at first.
std::ptrdiff_t rank_of(const Json& object) {
  constexpr std::array kOrder{"CustomResourceDefinition",
                              "Namespace",
                              "PersistentVolume",
                              "any other",
                              "",
                              "Pod",
                              "ReplicaSet",
                              "ReplicationController",
                              "Deployment",
                              "StatefulSet",
                              "DaemonSet",
                              "Job",
                              "CronJob",
                              "ResourceQuota"};
  const auto place = [&](const std::string& kind) {
    return std::ranges::find(kOrder, kind) - kOrder.begin();
  };
  const auto rank = place(is_calico_tier(object) ? "any other" : builtin_kind(object));
  return rank == std::ssize(kOrder) ? place("any other") : rank;
}

class UndeletePlanner {
 public:
  explicit UndeletePlanner(const UndeleteInput& input) : input_(input) {
    for (const auto& service : input.live_services) {
      for (const auto& address : list_in(service, "/spec/clusterIPs")) taken_.insert(address);
      for (const auto& port : list_in(service, "/spec/ports"))
        taken_.insert(value_in(port, "/nodePort"));
      taken_.insert(value_in(service, "/spec/healthCheckNodePort"));
    }
    taken_.erase(Json());
    taken_.erase("None");
  }

  std::optional<UndeleteStep> step_for(const Object& each) const {
    const auto& saved = each.saved;
    const auto kind = builtin_kind(saved);
    if (is_made_by_controller(saved) || saved["metadata"].contains("deletionTimestamp") ||
        (kind == "Endpoints" && has_selector(saved)))
      return std::nullopt;
    UndeleteStep step{Action::create, declared_part(saved), "",
                      value_in(saved, "/metadata/ownerReferences")};
    if (kind == "PersistentVolume") return volume_step(each, step);
    if (each.live) return step_for_existing(each, step);
    if ((kind == "Job" && is_finished_job(saved)) ||
        (kind == "Pod" && is_one_of(string_in(saved, "/status/phase"), {"Succeeded", "Failed"})))
      return UndeleteStep{Action::skip, step.object, "it had finished"};
    if (kind == "Service") free_addresses(step);
    if (kind == "PersistentVolumeClaim") unbind(step);
    forget_old_identity(kind, step.object);
    if (!step.owners.empty()) step.object["metadata"]["annotations"][kAwaitsOwners] = "true";
    return step;
  }

 private:
  const Object* find(const std::string& kind, const std::string& name) const {
    const auto found = std::ranges::find_if(input_.objects, [&](const Object& each) {
      return builtin_kind(each.saved) == kind && string_in(each.saved, "/metadata/name") == name;
    });
    return found == input_.objects.end() ? nullptr : &*found;
  }

  bool has_selector(const Json& endpoints) const {
    const auto* service = find("Service", string_in(endpoints, "/metadata/name"));
    return service != nullptr && !value_in(service->saved, "/spec/selector").empty();
  }

  bool is_tier_of_a_policy(const Json& object) const {
    return is_calico_tier(object) && std::ranges::any_of(input_.objects, [&](const Object& each) {
             return calico_tier_of(each.saved) == string_in(object, "/metadata/name");
           });
  }

  std::optional<UndeleteStep> step_for_existing(const Object& each, UndeleteStep step) const {
    if (each.live->at("metadata").contains("deletionTimestamp"))
      throw Error(object_title(each.saved) + " is still being deleted",
                  "wait until it is gone, and run the same command again", Exit::preflight);
    if (value_in(*each.live, "/metadata/annotations").contains(kAwaitsOwners))
      return step.action = Action::adopt, step;
    const auto kind = builtin_kind(each.saved);
    if (is_one_of(kind, {"CustomResourceDefinition", "PersistentVolumeClaim", "Job", "Pod"}) ||
        is_tier_of_a_policy(each.saved))
      return std::nullopt;  // these cannot change, or only came along
    auto live = declared_part(*each.live);
    if (kind == "Service")
      for (const auto* key : {"clusterIP", "clusterIPs"})
        if (live["spec"].contains(key)) step.object["spec"][key] = live["spec"][key];
    if (live == step.object) return std::nullopt;
    step.action = input_.replaces && kind != "Namespace" ? Action::replace : Action::keep;
    step.note = "it exists, and differs from the backup";
    return step;
  }

  bool has_expired(const Object& volume) const {
    return !volume.live &&
           input_.removed_volumes.contains(string_in(volume.saved, "/metadata/name"));
  }

  /// Whether the storage behind it is still there for its old claim.
  bool has_contents(const Object& volume) const {
    if (has_expired(volume)) return false;
    const auto& now = volume.live ? *volume.live : volume.saved;
    const auto* claim = "/spec/claimRef/name";
    const auto* space = "/spec/claimRef/namespace";
    const bool is_for_another = !string_in(now, claim).empty() &&
                                (string_in(now, claim) != string_in(volume.saved, claim) ||
                                 string_in(now, space) != string_in(volume.saved, space));
    return string_in(now, "/spec/persistentVolumeReclaimPolicy") == "Retain" && !is_for_another &&
           !now["metadata"].contains("deletionTimestamp");
  }

  std::optional<UndeleteStep> volume_step(const Object& volume, UndeleteStep step) const {
    const auto* claim =
        find("PersistentVolumeClaim", string_in(volume.saved, "/spec/claimRef/name"));
    if (has_expired(volume)) return std::nullopt;
    if (claim != nullptr ? claim->live || !has_contents(volume) : volume.live.has_value())
      return std::nullopt;
    if (claim != nullptr)
      for (const auto* key : {"uid", "resourceVersion"}) step.object["spec"]["claimRef"].erase(key);
    if (volume.live) step.action = Action::release;
    step.note = volume.live ? "it is reserved for its claim again"
                            : "its storage must still exist, which kcluster cannot see";
    return step;
  }

  void unbind(UndeleteStep& step) const {
    auto& claim = step.object;
    erase_annotations(claim,
                      {"pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller",
                       "volume.kubernetes.io/selected-node"});
    const auto name = string_in(claim, "/spec/volumeName");
    if (name.empty()) return;
    const auto* volume = find("PersistentVolume", name);
    step.note = "it gets its volume " + name + " again";
    if (volume != nullptr && has_contents(*volume)) return;
    claim["spec"].erase("volumeName");
    step.note = "ITS CONTENTS ARE LOST: the volume " + name +
                (volume != nullptr && has_expired(*volume) ? " was kept, but has been removed since"
                                                           : " was not retained for it");
  }

  void free_addresses(UndeleteStep& step) const {
    auto& spec = step.object["spec"];
    std::vector<std::string> notes;
    const auto free_port = [&](Json& holder, const char* key) {
      if (!holder.contains(key) || !taken_.contains(holder[key])) return;
      notes.push_back("its node port " + holder[key].dump() + " is taken, so it gets another");
      holder.erase(key);
    };
    if (std::ranges::any_of(list_in(spec, "/clusterIPs"),
                            [&](auto& ip) { return taken_.contains(ip); })) {
      notes.push_back("its address " + string_in(spec, "/clusterIP") +
                      " is taken, so it gets another");
      spec.erase("clusterIP");
      spec.erase("clusterIPs");
    }
    if (spec.contains("ports"))
      for (auto& port : spec["ports"]) free_port(port, "nodePort");
    free_port(spec, "healthCheckNodePort");
    step.note = join(notes, "; ");
  }

  /// What refers to its old UID, or to where it ran.
  static void forget_old_identity(const std::string& kind, Json& object) {
    if (kind == "Pod")
      for (const auto* key : {"nodeName", "priority", "ephemeralContainers"})
        object["spec"].erase(key);
    if (kind == "Secret" && string_in(object, "/type") == "kubernetes.io/service-account-token") {
      object.erase("data");
      erase_annotations(object, {"kubernetes.io/service-account.uid"});
    }
    if (kind != "Job" || value_in(object, "/spec/manualSelector") == true) return;
    object["spec"].erase("selector");
    for (auto* metadata : {&object["metadata"], &object["spec"]["template"]["metadata"]})
      for (const auto* key : {"controller-uid", "batch.kubernetes.io/controller-uid"})
        if (metadata->contains("labels")) (*metadata)["labels"].erase(key);
  }

  const UndeleteInput& input_;
  std::set<Json> taken_;  ///< addresses and node ports
};

}  // namespace

std::vector<UndeleteStep> plan_undelete(const UndeleteInput& input) {
  const UndeletePlanner planner(input);
  std::vector<UndeleteStep> steps;
  for (const auto& each : input.objects)
    if (auto step = planner.step_for(each)) steps.push_back(*std::move(step));
  std::ranges::stable_sort(steps, {},
                           [](const UndeleteStep& each) { return rank_of(each.object); });
  return steps;
}

}  // namespace kcluster
