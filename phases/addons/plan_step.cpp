#include "phases/addons/plan_step.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "phases/addons/plan_objects.h"

namespace kcluster {
namespace {

using Effect = ObjectChange::Kind;
using Purpose = DeletionGuard::Purpose;

std::string all_changes(const AddonChange& change) {
  return changes_summary(change.objects, {Effect::add, Effect::change, Effect::take_over,
                                          Effect::unknown, Effect::replace, Effect::remove});
}

std::string chart_title(const AddonSpec& spec) {
  return std::string(trim(spec.chart + " " + spec.version));
}

std::string reason_to_run_helm(const ListedAddon& addon, const AddonContent& content,
                               const AddonRecord* record) {
  const auto& spec = addon.spec;
  if (content.installed && (!record || !has_release_in(spec.namespace_, *record)))
    return fmt::format("take over the Helm release {}: {}", spec.name, chart_title(spec));
  if (!record || record->release_namespace.empty())
    return fmt::format("install the add-on {}: {}", spec.name, chart_title(spec));
  if (record->release_namespace != spec.namespace_)
    return fmt::format("move the add-on {} from the namespace {} to {}", spec.name,
                       record->release_namespace, spec.namespace_);
  const auto update = "update the add-on " + spec.name + ": ";
  if (record->version != spec.version && !record->version.empty())
    return update + fmt::format("chart {} to {}", record->version, spec.version);
  if (record->digest.empty()) return update + "it was not ready after the last run";
  if (!content.installed) return "install the add-on " + spec.name + " again: its release is gone";
  return update + (record->digest == addon_digest(addon) ? "its release was changed by hand"
                                                         : "its chart or its values have changed");
}

std::string step_summary(const ListedAddon& addon, const AddonContent& content,
                         const AddonRecord* record, const AddonChange& change) {
  const auto& spec = addon.spec;
  if (content.runs_helm) {
    const auto deletions = changes_summary(change.objects, {Effect::replace, Effect::remove});
    return reason_to_run_helm(addon, content, record) + (deletions.empty() ? "" : "; " + deletions);
  }
  auto details = all_changes(change);
  if (!record) return "install the add-on " + spec.name + (details.empty() ? "" : ": " + details);
  if (details.empty() && record->digest.empty()) details = "it was not ready after the last run";
  if (details.empty() && (record->once || record->pod_network != spec.pod_network ||
                          record->release_namespace != (spec.chart.empty() ? "" : spec.namespace_)))
    details = "its entry has changed";
  return details.empty() ? "" : "update the add-on " + spec.name + ": " + details;
}

/// Helm deletes what a release no longer has, unless the object in the cluster asks to be kept.
void plan_dropped_objects(const AddonContent& content, Planning& planning, AddonChange& change) {
  auto& cluster = planning.cluster;
  std::set<std::string> wanted;
  for (const auto& each : content.objects) wanted.insert(cluster.key_of(each.object));
  auto dropped = content.installed->objects;
  std::erase_if(dropped, [&](const Json& each) { return wanted.contains(cluster.key_of(each)); });
  for (const auto& live : cluster.read_all(dropped)) {
    if (live.is_null()) continue;
    auto verdict = planning.guard.judge(live, Purpose::removal,
                                        planning.recorded(cluster.key_of(live)).empty());
    if (verdict.objection.empty() && addon_object(live).kept)
      verdict = {"its annotation helm.sh/resource-policy keeps it from Helm; --prune deletes it"};
    if (verdict.objection.empty())
      change.objects.push_back({Effect::remove, object_identity(live), "", live});
    else
      change.objects.push_back(
          {Effect::keep, object_identity(live), "it leaves the release, but " + verdict.text()});
    std::ranges::copy(verdict.dependents, std::back_inserter(change.objects));
  }
}

/// Helm deletes a hook's object before or after it runs, and no annotation stops that. It only
/// spares CRDs.
void plan_hooks(const AddonSpec& spec, const AddonContent& content, Planning& planning,
                AddonChange& change) {
  for (const auto& given : content.rendered.hooks) {
    if (!runs_at(given, content.installed ? "upgrade" : "install")) continue;
    const auto hook = planning.cluster.placed(given);
    const auto live = planning.cluster.read(hook);
    const bool replaces = !live.is_null() && string_in(hook, "/kind") != "CustomResourceDefinition";
    const auto verdict = replaces ? planning.guard.judge(live, Purpose::hook) : DeletionVerdict();
    if (!verdict.objection.empty())
      planning.refuse(spec.name,
                      fmt::format("{} is a hook, which Helm deletes and creates again, but {}",
                                  object_title(hook), verdict.objection),
                      "turn the hook off by the chart's values, or add " + verdict.flags);
    change.objects.push_back(
        {Effect::run_hook, hook, replaces ? "Helm deletes the existing one first" : ""});
    std::ranges::copy(verdict.dependents, std::back_inserter(change.objects));
    planning.upcoming.note(given, planning.cluster.key_of(hook));
  }
}

void plan_definitions(const AddonContent& content, Planning& planning, AddonChange& change) {
  const auto live = planning.cluster.read_all(content.definitions);
  for (std::size_t i = 0; i < live.size(); ++i) {
    if (!live[i].is_null()) continue;
    const auto& definition = content.definitions[i];
    change.objects.push_back({Effect::add, definition});
    planning.upcoming.note(definition, planning.cluster.key_of(definition));
  }
}

/// Values may be secret, so only their keys are named.
void note_what_the_release_loses(const Release& installed, const Release& rendered,
                                 AddonChange& change) {
  if (rendered.is_estimate() || installed.chart.empty()) return;
  if (installed.chart != rendered.chart || installed.version != rendered.version)
    change.notes.push_back(fmt::format("the release goes from the chart {} {} to {} {}",
                                       installed.chart, installed.version, rendered.chart,
                                       rendered.version));
  if (const auto lost = lost_values(installed.values, rendered.values); !lost.empty())
    change.notes.push_back("the release loses these values, which the file does not have: " +
                           join(lost, ", "));
}

void plan_release(const AddonSpec& spec, const AddonContent& content, Planning& planning,
                  AddonChange& change) {
  if (const auto& failure = content.render_failure) {
    if (!planning.upcoming.objects) planning.refuse(spec.name, failure->what(), failure->remedy);
    change.notes.push_back(fmt::format(
        "its objects are not known until the earlier steps have run: {}", failure->what()));
    planning.upcoming.objects = planning.upcoming.workloads = true;
    return;
  }
  plan_definitions(content, planning, change);
  plan_objects(spec, content, planning, change);
  plan_hooks(spec, content, planning, change);
  if (!content.installed) return;
  plan_dropped_objects(content, planning, change);
  note_what_the_release_loses(*content.installed, content.rendered, change);
}

}  // namespace

AddonChange plan_addon_step(const ListedAddon& addon, const AddonContent& content,
                            Planning& planning) {
  const auto* record = planning.record_of(addon.spec.name);
  AddonChange change{.kind = AddonChange::Kind::apply,
                     .name = addon.spec.name,
                     .follows_workloads = planning.upcoming.workloads,
                     .runs_helm = content.runs_helm};
  if (record && record->digest.empty())  // its operator may not have started yet
    for (const auto& each : content.objects)
      planning.upcoming.workloads |= value_in(each.object, "/spec").contains("template");
  if (content.runs_helm)
    plan_release(addon.spec, content, planning, change);
  else
    plan_objects(addon.spec, content, planning, change);
  change.summary = step_summary(addon, content, record, change);
  return change;
}

AddonChange plan_first_addon_step(const ListedAddon& addon, const AddonContent& content,
                                  Upcoming& upcoming) {
  AddonChange change{.kind = AddonChange::Kind::apply,
                     .name = addon.spec.name,
                     .notes = {"not checked yet, because there is no cluster"},
                     .follows_workloads = upcoming.workloads,
                     .runs_helm = content.runs_helm};
  for (const auto& each : content.definitions) change.objects.push_back({Effect::add, each});
  for (const auto& each : content.objects) change.objects.push_back({Effect::add, each.object});
  for (const auto& each : content.rendered.hooks)
    if (runs_at(each, "install")) change.objects.push_back({Effect::run_hook, each});
  for (const auto& each : change.objects) upcoming.note(each.object, "");
  if (content.render_failure) {
    change.notes.push_back(fmt::format("its objects are not known without a cluster: {}",
                                       content.render_failure->what()));
    upcoming.workloads = true;
  }
  change.summary = step_summary(addon, content, nullptr, change);
  return change;
}

bool is_left_alone(const AddonSpec& spec, const AddonRecord* record) {
  return spec.once && record && !record->digest.empty();
}

}  // namespace kcluster
