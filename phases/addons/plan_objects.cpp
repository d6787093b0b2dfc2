#include "phases/addons/plan_objects.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "kube/managed_fields.h"
#include "kube/rollout.h"
#include "kube/server_side.h"
#include "phases/addons/compare.h"
#include "phases/network/pod_network.h"
#include "plan/machines/few_names.h"

namespace kcluster {
namespace {

using Effect = ObjectChange::Kind;
using Purpose = DeletionGuard::Purpose;
constexpr int kNotFound = 404, kInvalid = 422, kTooManyRequests = 429, kServerError = 500;

Json namespace_object(const std::string& name) {
  return {{"apiVersion", "v1"}, {"kind", "Namespace"}, {"metadata", {{"name", name}}}};
}

bool is_admission_denial(const Comparison& compared) {
  const auto message = compared.refusal_message();
  return message.find("admission webhook") != std::string::npos ||
         message.find("ValidatingAdmissionPolicy") != std::string::npos;
}

bool is_invalid(const Comparison& compared) {
  return is_schema_error(compared.refusal_message()) ||
         (compared.refusal.status == kInvalid && !is_admission_denial(compared));
}

/// The server could not decide, as when a webhook is down or takes no dry runs.
bool is_undecided(const Comparison& compared) {
  const auto status = compared.refusal.status;
  return !is_invalid(compared) &&
         (status == 0 || status == kTooManyRequests || status >= kServerError ||
          compared.refusal_message().find("does not support dry run") != std::string::npos);
}

bool lacks_namespace(const Comparison& compared) {
  return compared.refusal.status == kNotFound &&
         string_in(parse_json(compared.refusal.body), "/details/kind") == "namespaces";
}

/// The claims that a StatefulSet with `whenScaled: Delete` gives up.
std::vector<Json> claims_lost_by_scaling(const Json& live, const Json& result) {
  if (string_in(result, "/spec/persistentVolumeClaimRetentionPolicy/whenScaled") != "Delete")
    return {};
  const auto ordinals = [](const Json& set) {
    const auto first = set.value("/spec/ordinals/start"_json_pointer, 0LL);
    return std::pair(first, first + set.value("/spec/replicas"_json_pointer, 1LL));
  };
  const auto before = ordinals(live), after = ordinals(result);
  std::vector<Json> claims;
  for (auto ordinal = before.first; ordinal < before.second; ++ordinal)
    for (const auto& each : list_in(live, "/spec/volumeClaimTemplates"))
      if (ordinal < after.first || ordinal >= after.second)
        claims.push_back({{"apiVersion", "v1"},
                          {"kind", "PersistentVolumeClaim"},
                          {"metadata",
                           {{"name", fmt::format("{}-{}-{}", string_in(each, "/metadata/name"),
                                                 string_in(live, "/metadata/name"), ordinal)},
                            {"namespace", string_in(live, "/metadata/namespace")}}}});
  return claims;
}

/// What a controller deletes because of that change.
std::vector<Json> deleted_by_change(const Json& live, const Json& result) {
  constexpr const char* kPolicy = "/spec/persistentVolumeReclaimPolicy";
  if (is_custom_resource(live)) return {};
  if (string_in(live, "/status/phase") == "Released" && string_in(live, kPolicy) != "Delete" &&
      string_in(result, kPolicy) == "Delete")
    return std::vector<Json>(1, live);
  return claims_lost_by_scaling(live, result);
}

class ObjectPlanner {
 public:
  ObjectPlanner(const AddonSpec& spec, const AddonContent& content, Planning& planning,
                AddonChange& change)
      : spec_(spec),
        content_(content),
        planning_(planning),
        cluster_(planning.cluster),
        change_(change),
        record_(planning.record_of(spec.name)),
        before_(planning.upcoming) {
    if (content.installed)
      for (const auto& object : content.installed->objects)
        installed_[cluster_.key_of(object)] = &object;
  }

  void plan() {
    std::vector<const WantedObject*> served, unserved;
    std::vector<Json> objects;
    for (const auto* wanted : in_order())
      (cluster_.path_of(wanted->object) ? served : unserved).push_back(wanted);
    for (const auto* wanted : served) objects.push_back(wanted->object);
    plan_own_namespace();
    auto compared = compare_with_cluster(objects, field_rules(), cluster_);
    for (std::size_t i = 0; i < served.size(); ++i) judge(*served[i], compared[i]);
    check_outside_their_namespace();
    for (const auto* wanted : unserved) judge_unknown_kind(*wanted);
  }

 private:
  /// As with kubectl, the last of several objects with one name counts.
  std::vector<const WantedObject*> in_order() {
    std::map<std::string, const WantedObject*> last;
    for (const auto& each : content_.objects) last[cluster_.key_of(each.object)] = &each;
    std::vector<const WantedObject*> objects;
    for (const auto& each : content_.objects)
      if (last[cluster_.key_of(each.object)] == &each) objects.push_back(&each);
    std::ranges::stable_sort(objects, {},
                             [](const auto* each) { return apply_rank(each->object); });
    return objects;
  }

  const AddonObject* own_entry(const Json& object) {
    const auto& entries = planning_.recorded(cluster_.key_of(object));
    return entries.contains(spec_.name) ? &entries.at(spec_.name) : nullptr;
  }

  /// Whether the last run was to apply just this.
  bool is_unchanged(const WantedObject& wanted) {
    const auto* entry = own_entry(wanted.object);
    return entry && !entry->dropped && entry->digest == wanted.entry.digest;
  }

  FieldRules field_rules() {
    FieldRules rules{
        spec_.chart.empty() ? kFieldManager : kHelmManager, [this](const Json& object) {
          if (content_.runs_helm || planning_.plan.choices.force_conflicts) return Conflicts::take;
          return own_entry(object) ? Conflicts::leave : Conflicts::take_except_from_kubernetes;
        }};
    if (spec_.chart.empty()) {
      rules.is_predecessor = is_kubectl_apply;
    } else if (content_.runs_helm && !content_.rendered.server_side) {
      rules.is_predecessor = [](const Json& entry) {
        return string_in(entry, "/manager") == kHelmManager &&
               string_in(entry, "/operation") == "Update";
      };
      // Helm 3 forgets what older revisions wrote, and never removes a key of stringData.
      rules.last_version = [this](const Json& object) {
        const auto found = installed_.find(cluster_.key_of(object));
        return found == installed_.end() ? Json() : *found->second;
      };
    }
    return rules;
  }

  void plan_own_namespace() {
    const auto space = namespace_object(spec_.namespace_);
    const auto key = cluster_.key_of(space);
    if (spec_.namespace_.empty() || planning_.upcoming.keys.contains(key) ||
        !cluster_.read(space).is_null())
      return;
    if (std::ranges::count(planning_.listers(key), spec_.name) == 0)
      change_.objects.push_back({.kind = Effect::add, .object = space, .implied = true});
    planning_.upcoming.keys.insert(key);
  }

  void add(Effect effect, const Comparison& compared, std::vector<std::string> notes = {}) {
    for (const auto& [manager, fields] : compared.taken)
      notes.push_back(fmt::format("takes {} from {}", few_names(fields), manager));
    std::erase(notes, "");
    change_.objects.push_back({effect, compared.wanted, join(notes, "; "), compared.live,
                               compared.result, compared.inherits && spec_.chart.empty()});
    planning_.upcoming.note(compared.wanted, cluster_.key_of(compared.wanted));
  }

  void refuse(const WantedObject& wanted, const std::string& what, const std::string& remedy) {
    planning_.refuse(spec_.name, object_title(wanted.object) + ": " + what, remedy, wanted.origin);
  }

  void judge(const WantedObject& wanted, const Comparison& compared) {
    const auto key = cluster_.key_of(wanted.object);
    if (compared.live.is_null()) return judge_absent(wanted, compared);
    if (const auto& listers = planning_.listers(key); !content_.runs_helm &&
                                                      std::ranges::count(listers, spec_.name) > 0 &&
                                                      listers.back() != spec_.name)
      return;
    const bool is_handed_over = needs_handover(compared.live);
    if (is_handed_over && !may_hand_over(wanted, compared.live)) return;
    if (compared.result.is_null()) return judge_refusal(wanted, compared);
    note_what_stays(compared);
    if (!own_entry(wanted.object) || is_handed_over)
      add(Effect::take_over, compared, {former_owner(compared.live)});
    else if (compared.differs())
      add(Effect::change, compared);
    else if (planning_.upcoming.keys.contains(key))
      add(Effect::change, compared, {"an earlier add-on writes it too"});
    guard_consequences(wanted, compared);
  }

  void judge_absent(const WantedObject& wanted, const Comparison& compared) {
    const bool was_there = record_ && !record_->digest.empty() && own_entry(wanted.object);
    const bool has_expired = was_there && !content_.runs_helm && is_unchanged(wanted) &&
                             value_in(wanted.object, "/spec").contains("ttlSecondsAfterFinished");
    if (has_expired) return;
    if (compared.result.is_null()) return judge_refusal(wanted, compared);
    add(Effect::add, compared, {was_there ? "it is missing from the cluster" : ""});
  }

  void note_what_stays(const Comparison& compared) {
    const auto title = object_title(compared.wanted);
    for (const auto& [manager, fields] : compared.left)
      if (!fields.empty())
        change_.notes.push_back(
            fmt::format("{}: {} stays as {} has set it, unless you add "
                        "--force-conflicts",
                        title, few_names(fields), manager));
    if (!value_in(compared.live, "/metadata/deletionTimestamp").is_null())
      planning_.plan.warnings.push_back(fmt::format(
          "{} of the add-on {} is being deleted; apply creates it again once it is gone", title,
          spec_.name));
  }

  std::string former_owner(const Json& live) {
    const auto& entries = planning_.recorded(cluster_.key_of(live));
    if (!entries.empty()) return "from the add-on " + entries.begin()->first;
    const auto release = string_in(live, "/metadata/annotations/meta.helm.sh~1release-name");
    if (content_.installed && release == spec_.name) return {};
    if (!release.empty()) return "the Helm release " + release + " has it too";
    return "it exists already, so --prune will keep it";
  }

  /// Helm checks this only for objects that are new in a release.
  bool needs_handover(const Json& live) {
    return content_.runs_helm && !installed_.contains(cluster_.key_of(live)) &&
           owned_by_release(live, spec_.name, spec_.namespace_) != live;
  }

  /// Only what another add-on has let go of. A chart that has left the file still has a release
  /// with the object in it.
  bool may_hand_over(const WantedObject& wanted, const Json& live) {
    const auto key = cluster_.key_of(live);
    const auto& entries = planning_.recorded(key);
    const auto& listers = planning_.listers(key);
    const auto other =
        std::ranges::find_if(listers, [&](auto& each) { return each != spec_.name; });
    const auto orphaned = std::ranges::find_if(entries, [&](const auto& entry) {
      return !planning_.records.at(entry.first).release_namespace.empty() &&
             std::ranges::count(planning_.plan.listed, entry.first, &ListedObject::addon) == 0;
    });
    if (other != listers.end())
      refuse(wanted, "the add-on " + *other + " has it too, and Helm shares no object",
             "take it out of one of them");
    else if (orphaned != entries.end())
      refuse(wanted, "it belongs to the add-on " + orphaned->first + ", which has left the file",
             "if you have renamed that add-on, use its old name again; or first apply the file "
             "without this add-on, with --prune");
    else if (entries.empty())
      refuse(wanted, "it exists already, and is not part of this release", adoption_remedy(live));
    return other == listers.end() && orphaned == entries.end() && !entries.empty();
  }

  std::string adoption_remedy(const Json& live) const {
    const auto space = string_in(live, "/metadata/namespace");
    return fmt::format(
        "leave it out by the chart's values, or give it to the release: kubectl annotate "
        "--overwrite {0} meta.helm.sh/release-name={1} meta.helm.sh/release-namespace={2} && "
        "kubectl label --overwrite {0} app.kubernetes.io/managed-by=Helm",
        fmt::format("{}{} {}", space.empty() ? "" : "-n " + space + " ",
                    lower(string_in(live, "/kind")), string_in(live, "/metadata/name")),
        spec_.name, spec_.namespace_);
  }

  void guard_consequences(const WantedObject& wanted, const Comparison& compared) {
    for (const auto& lost : cluster_.read_all(deleted_by_change(compared.live, compared.result))) {
      if (lost.is_null()) continue;
      const auto verdict = planning_.guard.judge(lost, Purpose::replacement);
      if (!verdict.objection.empty()) {
        refuse(wanted, "this change would delete " + object_title(lost),
               "if its data is no longer needed, add " + verdict.flags);
        continue;
      }
      change_.objects.push_back({.kind = Effect::remove,
                                 .object = object_identity(lost),
                                 .note = "by the change of " + object_title(wanted.object),
                                 .implied = true});
      std::ranges::copy(verdict.dependents, std::back_inserter(change_.objects));
    }
  }

  bool may_be_settled_earlier(const Comparison& compared) const {
    const auto& upcoming = planning_.upcoming;
    if (!is_invalid(compared)) return upcoming.objects;
    return upcoming.api || upcoming.defines_kind_of(compared.wanted) ||
           (before_.workloads && is_custom_resource(compared.wanted));
  }

  /// Helm 3 sends plain patches, in which an unknown field is only a warning.
  bool is_accepted_by_helm(const Comparison& compared) const {
    return content_.runs_helm && !content_.rendered.server_side &&
           compared.refusal_message().starts_with("failed to create typed patch object");
  }

  void judge_refusal(const WantedObject& wanted, const Comparison& compared) {
    const auto why = compared.refusal_message();
    const bool exists = !compared.live.is_null();
    const bool settled = exists && is_unchanged(wanted) && !record_->digest.empty();
    if (lacks_namespace(compared)) return judge_missing_namespace(wanted, compared);
    if (exists && compared.refusal.status == kInvalid &&
        (!settled || planning_.guard.is_named(compared.live)) &&
        can_be_created(compared.wanted, cluster_))
      return plan_replacement(wanted, compared);
    if (settled && !content_.runs_helm)
      return planning_.plan.warnings.push_back(
          fmt::format("{} of the add-on {} is left as it is, since it could not be compared: {}",
                      object_title(wanted.object), spec_.name, why));
    if (is_undecided(compared) || may_be_settled_earlier(compared) ||
        is_accepted_by_helm(compared) || (settled && !content_.rendered.server_side))
      return add(exists ? Effect::unknown : Effect::add, compared, {"not checked: " + why});
    refuse(wanted, why,
           is_invalid(compared) ? "correct the object" : "correct the object, or what denies it");
  }

  void plan_replacement(const WantedObject& wanted, const Comparison& compared) {
    const auto& live = compared.live;
    if (!is_finished_job(live) && !planning_.guard.is_named(live))
      return refuse(wanted, compared.refusal_message(),
                    "undo that change; or, to have the object deleted and created again, add " +
                        allow_delete_flag(live));
    const auto verdict = planning_.guard.judge(live, Purpose::replacement,
                                               planning_.recorded(cluster_.key_of(live)).empty());
    if (!verdict.objection.empty())
      return refuse(wanted, "it has to be deleted and created again, but " + verdict.objection,
                    "to allow that, add " + verdict.flags);
    add(Effect::replace, compared,
        {is_finished_job(live) ? "a Job cannot be changed, so it runs again"
                               : "it cannot be changed in place"});
    std::ranges::copy(verdict.dependents, std::back_inserter(change_.objects));
  }

  void judge_missing_namespace(const WantedObject& wanted, const Comparison& compared) {
    const auto space = string_in(wanted.object, "/metadata/namespace");
    const auto& upcoming = planning_.upcoming;
    if (upcoming.keys.contains(cluster_.key_of(namespace_object(space))))
      add(Effect::add, compared);
    else if (before_.workloads)
      add(Effect::add, compared, {"not checked: its namespace does not exist yet"});
    else
      return refuse(wanted, "the namespace " + space + " does not exist",
                    "add it to this add-on or an earlier one");
    without_namespace_.push_back(&wanted);
  }

  /// The server validates nothing in a namespace that does not exist yet, so they are tried in one
  /// that is all but empty. What its policies say does not count.
  void check_outside_their_namespace() {
    std::vector<Json> objects;
    for (const auto* wanted : without_namespace_)
      objects.emplace_back(wanted->object)["metadata"]["namespace"] = "kube-public";
    const auto compared = compare_with_cluster(objects, field_rules(), cluster_);
    for (std::size_t i = 0; i < compared.size(); ++i)
      if (const auto& each = compared[i]; each.live.is_null() && each.result.is_null() &&
                                          is_invalid(each) && !may_be_settled_earlier(each))
        refuse(*without_namespace_[i], each.refusal_message(), "correct the object");
  }

  /// Helm looks up all kinds before it creates anything but the CRDs in crds/.
  void judge_unknown_kind(const WantedObject& wanted) {
    const auto& upcoming = spec_.chart.empty() ? planning_.upcoming : before_;
    const Comparison unchecked{wanted.object, cluster_.read(wanted.object)};
    if (upcoming.api || upcoming.defines_kind_of(wanted.object) ||
        (upcoming.workloads && is_custom_resource(wanted.object)))
      return add(unchecked.live.is_null() ? Effect::add : Effect::unknown, unchecked,
                 {"not checked: the cluster does not have its kind yet"});
    const auto what =
        fmt::format("the cluster has no kind {} of {}", string_in(wanted.object, "/kind"),
                    string_in(wanted.object, "/apiVersion"));
    if (is_unchanged(wanted) && !record_->digest.empty() && !content_.runs_helm)
      planning_.plan.warnings.push_back(fmt::format("{} of the add-on {} could not be compared: {}",
                                                    object_title(wanted.object), spec_.name, what));
    else
      refuse(wanted, what, "correct apiVersion and kind, or add its CRD in an earlier add-on");
  }

  const AddonSpec& spec_;
  const AddonContent& content_;
  Planning& planning_;
  AddonCluster& cluster_;
  AddonChange& change_;
  const AddonRecord* record_;
  Upcoming before_;                               ///< what comes before this add-on
  std::map<std::string, const Json*> installed_;  ///< its release's objects, by key
  std::vector<const WantedObject*> without_namespace_;
};

}  // namespace

void plan_objects(const AddonSpec& spec, const AddonContent& content, Planning& planning,
                  AddonChange& change) {
  ObjectPlanner(spec, content, planning, change).plan();
}

}  // namespace kcluster
