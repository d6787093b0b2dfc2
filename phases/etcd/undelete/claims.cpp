#include "phases/etcd/undelete/claims.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/local_path.h"
#include "phases/etcd/undelete/sent_object.h"
#include "workloads/volume_policy.h"

namespace kcluster {
namespace {

using Action = UndeleteStep::Action;
using Object = UndeleteInput::Object;

constexpr const char* kPolicy = "/spec/persistentVolumeReclaimPolicy";

bool has_lost_its_claim(const Json& volume) {
  const auto phase = string_in(volume, "/status/phase");
  return (phase == "Released" || phase == "Failed") &&
         !string_in(volume, "/spec/claimRef/uid").empty();
}

bool has_controller(const Json& pod) {
  return std::ranges::any_of(list_in(pod, "/metadata/ownerReferences"), [](const Json& each) {
    return value_in(each, "/controller") == true;
  });
}

std::string pod_names(const std::vector<Json>& pods) {
  std::vector<std::string> names;
  for (const auto& pod : pods) names.push_back(string_in(pod, "/metadata/name"));
  return join(names, " ");
}

class ClaimPlanner {
 public:
  ClaimPlanner(const Object& claim, const Object* volume, const UndeleteInput& input,
               const UndeleteChoices& choices, std::vector<UndeleteStep>& steps)
      : claim_(claim),
        volume_(volume),
        input_(input),
        choices_(choices),
        steps_(steps),
        old_name_(string_in(claim.saved.object, "/spec/volumeName")),
        present_name_(claim.live ? string_in(*claim.live, "/spec/volumeName") : "") {}

  bool plan() {
    if (claim_.stays() && (old_name_.empty() || present_name_ == old_name_)) {
      if (has_contents()) reserve_volume();
      return false;
    }
    if (!claim_.stays())
      plan_missing();
    else if (!has_contents())
      add_kept(loss_note(), "restore its data from a backup of the volume");
    else if (present_name_.empty())  // Kubernetes binds it to the volume that is reserved for it.
      plan_unbound();
    else
      plan_taken();
    return true;
  }

 private:
  bool has_expired() const { return !volume_->live && input_.removed_volumes.contains(old_name_); }

  /// Whether the storage behind the old volume is still there for this claim.
  bool has_contents() const {
    if (volume_ == nullptr || has_expired()) return false;
    if (!volume_->live) return string_in(volume_->saved.object, kPolicy) == kRetain;
    const auto& now = *volume_->live;
    const auto holder = string_in(now, "/spec/claimRef/name");
    if (!holder.empty() && (holder != claim_.saved.name() ||
                            string_in(now, "/spec/claimRef/namespace") != claim_.saved.space()))
      return false;
    return string_in(now, kPolicy) == kRetain || !has_lost_its_claim(now);
  }

  std::string loss_note() const {
    const char* why = "was not retained for it";
    if (volume_ == nullptr) why = "is not among the selected objects";
    if (volume_ != nullptr && has_expired()) why = "was kept, but has been removed since";
    return fmt::format("ITS CONTENTS ARE LOST: the volume {} {}", old_name_, why);
  }

  /// Those that keep it from being deleted, and are not going themselves.
  std::vector<Json> holding_pods() const {
    std::vector<Json> found;
    const auto is_this_claim = [&](const Json& each) {
      return string_in(each, "/persistentVolumeClaim/claimName") == claim_.saved.name();
    };
    for (const auto& pod : input_.pods)
      if (string_in(pod, "/metadata/namespace") == claim_.saved.space() && !is_being_deleted(pod) &&
          !string_in(pod, "/spec/nodeName").empty() &&
          std::ranges::any_of(list_in(pod, "/spec/volumes"), is_this_claim))
        found.push_back(pod);
    return found;
  }

  /// A claim in a namespace that is being deleted needs no help to go.
  bool is_held() const {
    return claim_.live && is_being_deleted(*claim_.live) && !holding_pods().empty();
  }

  void plan_missing() {
    if (claim_.live) retain_present_volume();
    if (is_held())
      return recreate_or_keep(
          "it is being deleted, and kubernetes.io/pvc-protection holds it for the pods " +
          pod_names(holding_pods()));
    add_claim(Action::create);
  }

  void plan_unbound() {
    reserve_volume();
    steps_.push_back({Action::keep, &claim_, object_to_send(claim_.saved),
                      "it is not bound to its volume " + old_name_ + " yet"});
  }

  void plan_taken() {
    recreate_or_keep(fmt::format("it has the new volume {}, and its data is in the volume {}",
                                 present_name_, old_name_));
  }

  void recreate_or_keep(const std::string& state) {
    auto bare = holding_pods();
    std::erase_if(bare, has_controller);
    if (!bare.empty())
      return add_kept(state,
                      fmt::format("no controller would start these pods again; delete them, and "
                                  "add --replace: kubectl -n {} delete pod {}",
                                  claim_.saved.space(), pod_names(bare)),
                      true);
    if (!choices_.replaces)
      return add_kept(state, "--replace gives a claim its old volume, and restarts its pods", true);
    if (claim_.stays()) retain_present_volume();
    auto& step = add_claim(Action::recreate);
    step.pods = holding_pods();
    if (!step.pods.empty()) step.note += "; these pods are deleted: " + pod_names(step.pods);
  }

  void add_kept(const std::string& note, const std::string& remedy, bool blocks_users = false) {
    steps_.push_back(
        {Action::keep, &claim_, object_to_send(claim_.saved), note, remedy, true, blocks_users});
  }

  UndeleteStep& add_claim(Action action) {
    UndeleteStep step{action, &claim_, object_to_send(claim_.saved)};
    if (has_contents()) {
      reserve_volume();
      step.note = "it gets its volume " + old_name_ + " again";
    } else if (!old_name_.empty()) {
      step.object["spec"].erase("volumeName");
      step.note = loss_note();
      step.is_loss = true;
    }
    return steps_.emplace_back(std::move(step));
  }

  /// A newer volume is also taken from local-path's timer, which would erase it after some days.
  void retain_present_volume() {
    const auto found = input_.volumes.find(present_name_);
    if (found == input_.volumes.end() || has_lost_its_claim(found->second)) return;
    const auto& volume = found->second;
    const bool is_newer = present_name_ != old_name_;
    const bool expires =
        is_newer && annotation_in(volume, kExpiresAnnotation) != "false" &&
        annotation_in(volume, "pv.kubernetes.io/provisioned-by") == local_path::provisioner;
    if (!is_erased_with_claim(volume) && !expires) return;
    Json change{{"apiVersion", "v1"},
                {"kind", "PersistentVolume"},
                {"metadata", {{"name", present_name_}}}};
    if (expires) change["metadata"]["annotations"][kExpiresAnnotation] = "false";
    steps_.push_back(
        {Action::retain, &claim_, change,
         is_newer ? "this newer volume of " + claim_.saved.name() + " stays until you remove it"
                  : "it would be erased with its claim"});
  }

  /// Without a UID in its claimRef, a volume waits for the next claim of that name. So it is bound
  /// correctly also if a StatefulSet creates that claim first.
  void reserve_volume() {
    Json reference{{"apiVersion", "v1"},
                   {"kind", "PersistentVolumeClaim"},
                   {"namespace", claim_.saved.space()},
                   {"name", claim_.saved.name()}};
    const bool is_claimed = claim_.stays() && present_name_ == old_name_;
    if (is_claimed) reference["uid"] = string_in(*claim_.live, "/metadata/uid");
    UndeleteStep step{Action::release, volume_, object_to_send(volume_->saved),
                      "it is reserved for its claim again"};
    auto& spec = step.object["spec"];
    spec["claimRef"] = reference;
    spec["persistentVolumeReclaimPolicy"] = kRetain;
    if (volume_->stays()) {
      const auto& live = *volume_->live;
      const auto holder = string_in(live, "/spec/claimRef/uid");
      if (!annotation_in(live, kAwaitsOwners).empty())
        steps_.push_back({Action::adopt, volume_, step.object});
      if (is_claimed ? holder.empty() || holder == string_in(reference, "/uid")
                     : holder.empty() && value_in(live, "/spec").contains("claimRef"))
        return;
    } else if (claim_.stays() && claim_.saved.uid() == string_in(*claim_.live, "/metadata/uid") &&
               volume_->live) {
      return;  // It goes only after its claim, which nobody has deleted.
    } else {
      step.action = Action::create;
      step.note = "its storage must still exist, which kcluster cannot see";
      // The kubelet would make an empty directory, and the application would start on that.
      if (string_in(spec, "/hostPath/type") == "DirectoryOrCreate")
        spec["hostPath"]["type"] = "Directory";
    }
    steps_.push_back(std::move(step));
  }

  const Object& claim_;
  const Object* volume_;
  const UndeleteInput& input_;
  const UndeleteChoices& choices_;
  std::vector<UndeleteStep>& steps_;
  const std::string old_name_, present_name_;  ///< of its volumes
};

}  // namespace

bool is_erased_with_claim(const Json& volume) {
  return string_in(volume, kPolicy) != kRetain && !has_lost_its_claim(volume);
}

bool plan_claim(const UndeleteInput::Object& claim, const UndeleteInput::Object* volume,
                const UndeleteInput& input, const UndeleteChoices& choices,
                std::vector<UndeleteStep>& steps) {
  return ClaimPlanner(claim, volume, input, choices, steps).plan();
}

}  // namespace kcluster
