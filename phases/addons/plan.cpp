#include "phases/addons/plan.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "phases/addons/plan_step.h"
#include "phases/addons/prune.h"
#include "phases/addons/records.h"

namespace kcluster {
namespace {

AddonPlan plan_for_new_cluster(const MachinesFile& file, const Survey& survey, AddonPlan plan,
                               Ports& here) {
  Upcoming upcoming{.workloads = survey.network_due};
  for (const auto& addon : *survey.addons) {
    const auto content = read_content(addon, nullptr, nullptr, file, here);
    for (const auto& each : content.objects)
      plan.listed.push_back({each.entry.identity, addon.spec.name});
    plan.changes.push_back(plan_first_addon_step(addon, content, upcoming));
  }
  return plan;
}

bool changes_the_api(const MachinesFile& file, const Survey& survey) {
  return survey.version != file.version() ||
         std::any_of(survey.settings.begin(), survey.settings.end(), [](const Json& setting) {
           const auto key = string_in(setting, "/key");
           return key.ends_with("feature-gates") || key.ends_with("runtime-config");
         });
}

class AddonsPlanner {
 public:
  AddonsPlanner(const MachinesFile& file, const std::vector<ListedAddon>& addons,
                Planning& planning, Ports& here)
      : file_(file), addons_(addons), planning_(planning), plan_(planning.plan), here_(here) {}

  /// The guard has to know all that the file lists before it judges the first deletion.
  void plan() {
    for (const auto& addon : addons_) unless_silent(addon, [&] { list(addon); });
    for (const auto& [name, record] : planning_.records)
      if (!contents_.contains(name) && (is_listed(name) || record.once || record.pod_network))
        list_recorded(record, "");
    for (const auto& addon : addons_) unless_silent(addon, [&] { plan_step(addon); });
    plan_removals();
    for (const auto& name : planning_.guard.unused_names())
      plan_.warnings.push_back("--allow-delete " + name + " matches nothing that would be deleted");
  }

 private:
  bool is_listed(const std::string& name) const {
    return std::ranges::count(file_.setup.addons, name, &AddonSpec::name) > 0;
  }

  /// An add-on that has not changed in the file must not keep the machines from being repaired.
  void unless_silent(const ListedAddon& addon, const std::function<void()>& work) {
    try {
      work();
    } catch (const Silence& silence) {
      const auto* record = planning_.record_of(addon.spec.name);
      if (!record || record->digest != addon_digest(addon)) throw;
      plan_.warnings.push_back(
          fmt::format("the add-on {} could not be compared with the cluster: {}", addon.spec.name,
                      silence.what()));
      contents_.erase(addon.spec.name);
    }
  }

  void list_recorded(const AddonRecord& record, const std::string& addon) {
    for (const auto& each : record.objects)
      if (!each.dropped) plan_.listed.push_back({each.identity, addon});
  }

  void list(const ListedAddon& addon) {
    const auto& name = addon.spec.name;
    const auto* record = planning_.record_of(name);
    if (is_left_alone(addon.spec, record)) return;
    auto content = read_content(addon, record, &planning_.cluster, file_, here_);
    if (content.render_failure && record) list_recorded(*record, name);
    for (const auto& each : content.objects) {
      plan_.listed.push_back({each.entry.identity, name});
      auto& earlier = first_listed_[planning_.cluster.key_of(each.object)];
      if (earlier.first.empty()) earlier = {name, each.object};
      if (earlier.first != name && earlier.second != each.object)
        plan_.warnings.push_back(
            fmt::format("the add-ons {} and {} both have {}; that of {} counts", earlier.first,
                        name, object_title(each.object), name));
    }
    contents_[name] = std::move(content);
  }

  void plan_step(const ListedAddon& addon) {
    const auto& name = addon.spec.name;
    if (const auto* record = planning_.record_of(name);
        is_left_alone(addon.spec, record) && !record->once)
      plan_.changes.push_back({AddonChange::Kind::apply, name, "stop managing the add-on " + name});
    if (!contents_.contains(name)) return;
    auto change = plan_addon_step(addon, contents_.at(name), planning_);
    if (change.summary.empty())
      std::ranges::move(change.notes, std::back_inserter(plan_.notices));
    else
      plan_.changes.push_back(std::move(change));
  }

  /// The reverse of the order of their installation.
  std::vector<std::string> prunable_addons() const {
    std::vector<std::string> names;
    for (const auto& [name, record] : planning_.records)
      if (is_listed(name) ? contents_.contains(name) : !record.once && !record.pod_network)
        names.push_back(name);
    std::ranges::stable_sort(names, std::greater(), [this](const std::string& name) {
      return planning_.records.at(name).sequence;
    });
    return names;
  }

  void plan_removals() {
    std::vector<AddonChange> steps;
    for (const auto& addon : addons_)
      if (contents_.contains(addon.spec.name) && planning_.record_of(addon.spec.name))
        move_release(addon.spec, planning_.records.at(addon.spec.name));
    for (const auto& name : prunable_addons()) {
      if (!plan_.choices.prune && !is_listed(name)) {
        plan_.unlisted.push_back(name);
        continue;
      }
      const auto earlier = std::ranges::find(plan_.changes, name, &AddonChange::name);
      auto step = plan_prune_step(name, is_listed(name),
                                  earlier == plan_.changes.end() ? nullptr : &*earlier, planning_);
      if (step.summary.empty()) continue;
      if (plan_.choices.prune)
        steps.push_back(std::move(step));
      else
        plan_.unlisted.push_back(name + ": " + step.removed);
    }
    std::ranges::sort(plan_.unlisted);
    // Whatever the order was, a custom resource has to go before its operator.
    std::ranges::stable_partition(steps, [](const AddonChange& step) {
      return std::ranges::any_of(step.objects, [](const ObjectChange& each) {
        return each.deletes() && is_custom_resource(each.object);
      });
    });
    std::ranges::move(steps, std::back_inserter(plan_.changes));
  }

  const MachinesFile& file_;
  const std::vector<ListedAddon>& addons_;
  Planning& planning_;
  AddonPlan& plan_;
  Ports& here_;
  std::map<std::string, AddonContent> contents_;  ///< of those that this run may apply
  std::map<std::string, std::pair<std::string, Json>> first_listed_;  ///< add-on and object, by key
};

}  // namespace

AddonPlan plan_addons(const MachinesFile& file, const Survey& survey, const AddonChoices& choices,
                      Remote& leader, Ports& here) {
  AddonPlan plan{.choices = choices};
  for (const auto& manifest : survey.network.manifests)
    for (const auto& object : manifest.objects)
      plan.listed.push_back({object_identity(object), ""});
  if (!survey.exists) return plan_for_new_cluster(file, survey, std::move(plan), here);
  AddonCluster cluster(leader, here.clock, Seconds(30));
  Planning planning(cluster, std::move(plan));
  auto& upcoming = planning.upcoming;
  upcoming.api = changes_the_api(file, survey);
  upcoming.workloads = survey.network_due;
  upcoming.objects = upcoming.api || upcoming.workloads || !survey.settings.empty();
  AddonsPlanner(file, *survey.addons, planning, here).plan();
  planning.require_no_faults();
  return planning.plan;
}

}  // namespace kcluster
