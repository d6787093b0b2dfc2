#include "phases/addons/prune.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/timeout_remedy.h"
#include "phases/addons/records.h"
#include "phases/addons/release.h"
#include "plan/machines/few_names.h"

namespace kcluster {
namespace {

using Effect = ObjectChange::Kind;

/// A custom resource goes while its operator still runs, a webhook before the pods that serve it,
/// and a claim after the pods that use it.
int removal_rank(const Json& object) {
  constexpr std::string_view kLast[] = {"PersistentVolumeClaim", "PersistentVolume", "Namespace",
                                        "CustomResourceDefinition"};
  const auto kind = string_in(object, "/kind");
  if (is_custom_resource(object)) return 0;
  if (kind.ends_with("WebhookConfiguration") || kind == "APIService") return 1;
  const auto* last = std::ranges::find(kLast, kind);
  return last == std::end(kLast) ? 2 : 3 + static_cast<int>(last - kLast);
}

std::vector<Json> prune_candidates(const std::string& name, const AddonChange* earlier,
                                   Planning& planning) {
  auto& cluster = planning.cluster;
  std::set<std::string> deleted;
  if (earlier)
    for (const auto& each : earlier->objects)
      if (each.deletes()) deleted.insert(cluster.key_of(each.object));
  auto objects = recorded_objects(planning.records.at(name));
  std::erase_if(objects, [&](const Json& each) {
    const auto key = cluster.key_of(each);
    return deleted.contains(key) || std::ranges::count(planning.listers(key), name) > 0;
  });
  std::ranges::reverse(objects);
  std::ranges::stable_sort(objects, {}, removal_rank);
  objects = cluster.read_all(objects);
  std::erase(objects, nullptr);
  return objects;
}

/// Those of the releases that go with the step.
std::vector<std::string> release_namespaces(const AddonRecord& record, bool listed) {
  auto spaces = record.former_namespaces;
  if (!listed && !record.adopted && !record.release_namespace.empty())
    spaces.push_back(record.release_namespace);
  return spaces;
}

/// Such a hook removes what the chart's controller has made at run time, as Kyverno's webhooks.
void warn_of_deletion_hooks(const std::string& name, const std::string& space, Planning& planning,
                            AddonChange& change) {
  const auto release = read_release(name, space, planning.cluster.api()).value_or(Release());
  std::vector<std::string> titles;
  for (const auto& hook : release.hooks)
    if (runs_at(hook, "delete")) titles.push_back(object_title(hook));
  if (!titles.empty())
    change.notes.push_back(fmt::format(
        "warning: the chart's deletion hooks do not run ({}), so what they clean up stays, such as "
        "webhooks that block new pods. To run them, and delete the chart's claims too, first: helm "
        "uninstall -n {} {}",
        few_names(titles), space, name));
}

void forget_deleted_objects(const std::string& name, AddonRecord record, AddonCluster& cluster) {
  const auto live = cluster.read_all(recorded_objects(record));
  std::vector<AddonObject> left;
  for (std::size_t i = 0; i < live.size(); ++i)
    if (!live[i].is_null() || value_in(record.objects[i].identity, "/kind") == "Job")
      left.push_back(record.objects[i]);  // a Job that has expired must not run again
  record.objects = left;
  record.former_namespaces.clear();
  save_addon_record(name, record, cluster.api());
}

/// Waits until the garbage collector has begun to delete it. An object without an owner goes in
/// another way, such as with its namespace.
void await_collection(const Json& dependent, Millis limit, AddonCluster& cluster,
                      const Clock& clock) {
  const auto untouched = [&]() -> std::optional<std::string> {
    const auto live = cluster.read(dependent);
    if (list_in(live, "/metadata/ownerReferences").empty() ||
        !value_in(live, "/metadata/deletionTimestamp").is_null())
      return std::nullopt;
    return "it still exists";
  };
  clock.await("the garbage collector to delete " + object_title(dependent), limit, untouched);
}

/// The garbage collector cannot look up an owner whose CRD is gone, and would never delete its
/// dependents. So the CRDs, which come last, wait for the dependents of all other objects.
void delete_planned_objects(const AddonChange& step, Millis limit, AddonCluster& cluster,
                            const Clock& clock) {
  std::vector<Json> objects, dependents, definitions;
  for (const auto& each : step.objects) {
    if (each.kind != Effect::remove) continue;
    const bool is_definition = value_in(each.object, "/kind") == "CustomResourceDefinition";
    if (!each.implied)
      (is_definition ? definitions : objects).push_back(each.object);
    else if (definitions.empty())
      dependents.push_back(each.object);
  }
  delete_objects(objects, limit, cluster, clock);
  if (definitions.empty()) return;
  for (const auto& each : dependents) await_collection(each, limit, cluster, clock);
  delete_objects(definitions, limit, cluster, clock);
}

}  // namespace

AddonChange plan_prune_step(const std::string& name, bool listed, const AddonChange* earlier,
                            Planning& planning) {
  const auto& record = planning.records.at(name);
  const bool release_stays = !listed && record.adopted;
  AddonChange change{AddonChange::Kind::prune, name};
  for (const auto& live : prune_candidates(name, earlier, planning)) {
    const auto verdict = planning.guard.judge(live, DeletionGuard::Purpose::removal, release_stays);
    if (verdict.objection.empty())
      change.objects.push_back({Effect::remove, object_identity(live), "", live});
    else
      change.objects.push_back({.kind = Effect::keep,
                                .object = object_identity(live),
                                .note = verdict.text(),
                                .implied = verdict.for_dependents});
    std::ranges::copy(verdict.dependents, std::back_inserter(change.objects));
  }
  std::vector<std::string> parts;
  for (const auto& each : change.objects)
    if (each.deletes())
      parts.push_back(string_in(each.object, "/kind") + " " +
                      string_in(each.object, "/metadata/name"));
  for (const auto& space : release_namespaces(record, listed)) {
    warn_of_deletion_hooks(name, space, planning, change);
    if (listed) parts.push_back("its release in the namespace " + space);
  }
  if (release_stays) change.notes.emplace_back("its Helm release existed before, and stays");
  if (!listed) change.summary = "remove the add-on " + name;
  if (listed && !parts.empty()) {
    change.removed = few_names(parts);
    change.summary = fmt::format("remove from the add-on {}: {}", name, change.removed);
  }
  return change;
}

void delete_objects(const std::vector<Json>& objects, Millis limit, AddonCluster& cluster,
                    const Clock& clock) {
  for (auto next = objects.begin(); next != objects.end(); ++next) {
    const auto path = cluster.locate(*next).value();
    const auto held = [&]() -> std::optional<std::string> {
      const auto live = cluster.api().get(path).value_or(Json());
      if (value_in(live, "/metadata/deletionTimestamp").is_null()) return std::nullopt;
      std::vector<std::string> finalizers;
      for (const auto& each : list_in(live, "/metadata/finalizers"))
        finalizers.push_back(string_in(each, ""));
      return finalizers.empty() ? "it is terminating"
                                : "it is held by the finalizer " + join(finalizers, ", ");
    };
    cluster.api().remove(path + "?propagationPolicy=Background");
    try {
      clock.await(object_title(*next) + " to be deleted", limit, held);
    } catch (Error& error) {
      std::vector<std::string> titles;
      std::transform(next, objects.end(), std::back_inserter(titles), object_title);
      if (lacks_specific_remedy(error))
        error.remedy =
            "check the controller that has to release it, then run the same command "
            "again; these stay until then: " +
            few_names(titles);
      throw;
    }
  }
}

std::vector<std::string> prune_addon(const AddonChange& shown, bool listed, const AddonPlan& plan,
                                     Remote& leader, const Clock& clock) {
  AddonCluster cluster(leader, clock, std::chrono::minutes(1));
  Planning planning(cluster, plan);
  const auto* record = planning.record_of(shown.name);
  if (!record) return {};
  auto step = plan_prune_step(shown.name, listed, nullptr, planning);
  if (listed)  // Helm may have made objects whose names the plan could not know
    std::erase_if(step.objects, [&](const ObjectChange& each) {
      return !each.implied &&
             std::ranges::count(shown.objects, each.object, &ObjectChange::object) == 0;
    });
  keep_to_the_plan(shown, step, cluster);
  std::vector<std::string> kept;
  for (const auto& each : step.objects)
    if (each.kind == Effect::keep && each.implied)
      kept.push_back(fmt::format("{} {} was not removed, because {}",
                                 string_in(each.object, "/kind"),
                                 string_in(each.object, "/metadata/name"), each.note));
  delete_planned_objects(step, std::chrono::duration_cast<Millis>(record->timeout), cluster, clock);
  // Not by `helm uninstall`, which would delete a chart's CRDs, namespaces and claims.
  for (const auto& space : release_namespaces(*record, listed))
    remove_revisions(shown.name, space, "", cluster.api());
  listed ? forget_deleted_objects(shown.name, *record, cluster)
         : remove_addon_record(shown.name, cluster.api());
  return kept;
}

}  // namespace kcluster
