#include "phases/etcd/undelete/plan.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "kube/rollout.h"
#include "phases/etcd/objects/comparison.h"
#include "phases/etcd/objects/relations.h"
#include "phases/etcd/undelete/claims.h"
#include "phases/etcd/undelete/order.h"
#include "phases/etcd/undelete/sent_object.h"
#include "phases/etcd/undelete/services.h"
#include "workloads/volume_policy.h"

namespace kcluster {
namespace {

using Action = UndeleteStep::Action;
using Object = UndeleteInput::Object;
using Role = SavedObject::Role;

constexpr const char* kReplaceRemedy = "--replace also changes the objects that exist";

bool has_status_field(const Json& object, std::initializer_list<const char*> fields) {
  const auto& status = value_in(object, "/status");
  return std::ranges::any_of(fields, [&](const char* field) {
    return status.contains(field) && !status[field].is_null();
  });
}

/// Work that is done once: Jobs, pods that do not restart, and operators' resources that say when
/// they started, as backups and pipeline runs do.
enum class Work { none, unfinished, finished };

Work work_of(const SavedObject& saved) {
  const auto& object = saved.object;
  if (saved.kind() == "Job") {
    if (is_finished_job(object)) return Work::finished;
    return value_in(object, "/spec/suspend") == true ? Work::none : Work::unfinished;
  }
  if (saved.kind() == "Pod") {
    const auto phase = string_in(object, "/status/phase");
    if (phase == "Succeeded" || phase == "Failed") return Work::finished;
    const auto policy = string_in(object, "/spec/restartPolicy");
    return policy == "Never" || policy == "OnFailure" ? Work::unfinished : Work::none;
  }
  // It would be a new snapshot under the old name.
  if (saved.type() == "volumesnapshots.snapshot.storage.k8s.io")
    return value_in(object, "/spec/source").contains("persistentVolumeClaimName") ? Work::finished
                                                                                  : Work::none;
  if (!saved.is_custom || !has_status_field(object, {"startTime", "startedAt", "startTimestamp"}))
    return Work::none;
  return has_status_field(object,
                          {"completionTime", "completionTimestamp", "finishedAt", "stoppedAt"})
             ? Work::finished
             : Work::unfinished;
}

/// Kubernetes makes it as soon as its namespace is there.
bool is_blank_default_account(const Object& each) {
  const auto blank = compared_part("ServiceAccount", Json::object());
  return each.saved.kind() == "ServiceAccount" && each.saved.name() == "default" &&
         string_in(*each.live, "/metadata/uid") != each.saved.uid() &&
         compared_part("ServiceAccount", *each.live) == blank;
}

/// The client that has changed the object last.
std::string last_manager(const Json& live) {
  std::pair<std::string, std::string> last{"", "something"};
  for (const auto& entry : list_in(live, "/metadata/managedFields"))
    if (string_in(entry, "/subresource") != "status" && string_in(entry, "/time") >= last.first)
      last = {string_in(entry, "/time"), string_in(entry, "/manager")};
  return last.second;
}

class UndeletePlanner {
 public:
  UndeletePlanner(const UndeleteInput& input, const UndeleteChoices& choices)
      : input_(input), choices_(choices), addresses_(input, choices) {
    for (const auto& each : input.objects) {
      by_uid_[each.saved.uid()] = &each;
      by_name_[{each.saved.type(), each.saved.space() + "/" + each.saved.name()}] = &each;
      if (each.saved.kind() == "PersistentVolumeClaim")
        claimed_.insert(string_in(each.saved.object, "/spec/volumeName"));
    }
  }

  std::vector<UndeleteStep> plan() && {
    for (const auto& each : input_.objects) plan_object(each);
    std::vector<std::pair<int, std::size_t>> order;
    for (std::size_t i = 0; i < steps_.size(); ++i) order.emplace_back(stage_of(steps_[i]), i);
    std::ranges::sort(order);
    std::vector<UndeleteStep> sorted;
    for (const auto& each : order) sorted.push_back(std::move(steps_[each.second]));
    return sorted;
  }

 private:
  const Object* find(const std::string& type, const std::string& space,
                     const std::string& name) const {
    const auto found = by_name_.find({type, space + "/" + name});
    return found == by_name_.end() ? nullptr : found->second;
  }

  std::vector<const Object*> owners_of(const Object& each) const {
    std::vector<const Object*> owners;
    for (const auto& reference : list_in(each.saved.object, "/metadata/ownerReferences"))
      if (const auto owner = by_uid_.find(string_in(reference, "/uid")); owner != by_uid_.end())
        owners.push_back(owner->second);
    return owners;
  }

  /// The controller of a paused Deployment creates no ReplicaSet.
  bool is_of_paused_deployment(const Object& each) const {
    return each.saved.kind() == "ReplicaSet" &&
           std::ranges::any_of(owners_of(each), [](const Object* owner) {
             return value_in(owner->saved.object, "/spec/paused") == true &&
                    (!owner->stays() || value_in(*owner->live, "/spec/paused") == true);
           });
  }

  bool is_left_to_controller(const Object& each) const {
    const auto& saved = each.saved;
    if (is_made_by_controller(saved)) return !is_of_paused_deployment(each);
    if (saved.kind() == "Endpoints") {
      const auto* service = find("services", saved.space(), saved.name());
      return service != nullptr && !value_in(service->saved.object, "/spec/selector").empty();
    }
    return std::ranges::any_of(
        owners_of(each), [](const Object* owner) { return is_made_by_controller(owner->saved); });
  }

  void plan_object(const Object& each) {
    const auto& saved = each.saved;
    if (saved.kind() == "PersistentVolume" && claimed_.contains(saved.name())) return;
    if (is_left_to_controller(each)) {
      if (saved.role == Role::named && !each.stays())
        skip(each, "its controller makes such objects", "name the object that owned it");
      return;
    }
    if (!each.stays() && skips(each)) return;
    const bool is_unfinished = each.stays() && !annotation_in(*each.live, kAwaitsOwners).empty();
    if (is_unfinished) add(Action::adopt, each);
    if (saved.kind() == "PersistentVolumeClaim") {
      const auto* volume =
          find("persistentvolumes", "", string_in(saved.object, "/spec/volumeName"));
      if (plan_claim(each, volume, input_, choices_, steps_)) return;
    }
    if (!each.stays())
      plan_missing(each);
    else if (!is_unfinished && saved.role >= Role::included && !is_made_by_controller(saved))
      plan_existing(each);
  }

  UndeleteStep& add(Action action, const Object& each) {
    return steps_.emplace_back(UndeleteStep{action, &each, object_to_send(each.saved)});
  }

  void skip(const Object& each, const std::string& note, const std::string& remedy = "") {
    auto& step = add(Action::skip, each);
    step.note = note;
    step.remedy = remedy;
    step.is_loss = each.saved.role == Role::named;
  }

  /// "": it may run.
  std::string reason_not_to_run(const SavedObject& saved) const {
    const auto work = work_of(saved);
    if (work == Work::finished && !(choices_.reruns && saved.role == Role::named))
      return "it had finished";
    return work == Work::unfinished && !choices_.reruns ? "it may have run since the backup" : "";
  }

  bool was_going(const Object& each) const {
    const auto* space = find("namespaces", "", each.saved.space());
    return is_being_deleted(each.saved.object) ||
           (space != nullptr && space->saved.role == Role::included &&
            is_being_deleted(space->saved.object));
  }

  bool will_be_served(const Object& each) const {
    const auto* definition = find(kDefinitionType, "", each.saved.type());
    return each.is_served ||
           (definition != nullptr &&
            (!definition->stays() || !annotation_in(*definition->live, kAwaitsOwners).empty() ||
             (choices_.replaces && definition->saved.role >= Role::included)));
  }

  /// Adds the step for a missing object that does not come back, and returns whether it is one.
  bool skips(const Object& each) {
    const auto& saved = each.saved;
    const auto name_it = "to bring it back, name it: " + saved.arguments();
    const auto count = steps_.size();
    const auto owners = owners_of(each);
    if (saved.role == Role::suggested) {
      skip(each, "it gave rights to a selected account, and is missing", name_it);
    } else if (saved.role == Role::included && was_going(each)) {
      skip(each, "it was being deleted when the backup was taken");
    } else if (saved.role != Role::named &&
               string_in(saved.object, "/type") == "bootstrap.kubernetes.io/token") {
      skip(each, "it is a join token, which may have been revoked", name_it);
    } else if (const auto reason = reason_not_to_run(saved); !reason.empty()) {
      const bool can_run = saved.role == Role::named || work_of(saved) == Work::unfinished;
      skip(each, reason, can_run ? "--rerun also starts what may have run already" : "");
    } else if (saved.role == Role::included && std::ranges::any_of(owners, [&](const auto* owner) {
                 return !owner->stays() && !reason_not_to_run(owner->saved).empty();
               })) {
      skip(each, "its owner does not come back");
    } else if (!will_be_served(each)) {
      skip(each, "the cluster no longer serves " + saved.resource.api_version,
           "`kcluster etcd objects -o yaml` prints such an object; convert it, and apply it");
      steps_.back().is_loss = true;
      steps_.back().blocks_users = true;
    }
    return steps_.size() > count;
  }

  void plan_missing(const Object& each) {
    auto& step = add(Action::create, each);
    std::vector<std::string> notes;
    if (each.live && is_being_deleted(*each.live)) {
      const auto obstacle = deletion_obstacle(*each.live);
      notes.push_back("once its deletion has ended" + (obstacle.empty() ? "" : "; " + obstacle));
    }
    if (each.saved.kind() == "Service") notes.push_back(addresses_.fit(step));
    if (is_account_token(step.object))
      notes.emplace_back("it gets a new token, so copies of the old one do not work");
    if (each.saved.kind() == "PersistentVolume") {
      step.object["spec"]["persistentVolumeReclaimPolicy"] = kRetain;  // its claim may be gone
      notes.emplace_back("its storage must still exist, which kcluster cannot see");
    }
    std::erase(notes, "");
    step.note = join(notes, "; ");
  }

  void plan_existing(const Object& each) {
    auto found = differences(each.saved, *each.live);
    if (each.was_written) std::erase_if(found, [](const auto& one) { return one.is_addition; });
    if (found.empty()) return;
    const auto kind = each.saved.kind();
    const bool is_new = string_in(*each.live, "/metadata/uid") != each.saved.uid();
    // A volume that is bound to another claim by now must stay so.
    const bool can_change = kind != "Pod" && kind != "Job" && kind != "PersistentVolume";
    const bool replaces = (choices_.replaces && can_change) || is_blank_default_account(each);
    auto& step = add(replaces ? Action::replace : Action::keep, each);
    step.note = fmt::format("it {}, and differs in {}", is_new ? "was made again" : "exists",
                            differences_text(found));
    step.remedy = can_change ? kReplaceRemedy : "delete it, and run the same command again";
    if (each.was_written) {
      step.note = fmt::format("it was written, but now differs in {}; its last change is from {}",
                              differences_text(found), last_manager(*each.live));
      step.remedy = "stop or correct what changes it, and add --replace";
    }
    if (const auto taken = kind == "Service" ? addresses_.fit(step) : ""; !taken.empty()) {
      step.note = fmt::format("it differs in {}; {}", differences_text(found), taken);
      step.remedy = "point its clients to what it has now, or free the old one and add --replace";
    }
    if (replaces) step.remedy.clear();
    step.is_loss =
        each.saved.role == Role::named ||
        ((is_new || each.was_written) && std::ranges::any_of(found, &FieldDifference::is_loss));
  }

  const UndeleteInput& input_;
  const UndeleteChoices& choices_;
  const TakenAddresses addresses_;
  std::map<std::string, const Object*> by_uid_;
  std::map<NeededObject, const Object*> by_name_;
  std::set<std::string> claimed_;  ///< volumes, which are planned with their claims
  std::vector<UndeleteStep> steps_;
};

}  // namespace

void mark_going(UndeleteInput& input) {
  std::set<std::string> spaces, definitions;
  for (const auto& each : input.objects) {
    if (!each.live || !is_being_deleted(*each.live)) continue;
    if (each.saved.kind() == "Namespace") spaces.insert(each.saved.name());
    if (each.saved.type() == kDefinitionType) definitions.insert(each.saved.name());
  }
  for (auto& each : input.objects)
    each.is_going =
        each.live && (is_being_deleted(*each.live) || spaces.contains(each.saved.space()) ||
                      definitions.contains(each.saved.type()));
  std::erase_if(input.pods, [&](const Json& pod) {
    return spaces.contains(string_in(pod, "/metadata/namespace"));
  });
}

std::string UndeleteStep::path() const {
  if (action != Action::retain) return of->saved.path();
  return std::string(kVolumesPath) + "/" + string_in(object, "/metadata/name");
}

std::vector<UndeleteStep> plan_undelete(const UndeleteInput& input,
                                        const UndeleteChoices& choices) {
  return UndeletePlanner(input, choices).plan();
}

std::string deletion_obstacle(const Json& live) {
  const auto* remaining =
      of_type(list_in(live, "/status/conditions"), "NamespaceFinalizersRemaining");
  if (remaining != nullptr && string_in(*remaining, "/status") == "True")
    return string_in(*remaining, "/message");
  std::vector<std::string> names;
  for (const auto& each : list_in(live, "/metadata/finalizers"))
    names.push_back(string_in(each, ""));
  return names.empty() ? "" : "the finalizer " + join(names, " and ") + " holds it";
}

}  // namespace kcluster
