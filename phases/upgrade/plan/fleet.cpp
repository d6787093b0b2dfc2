#include "phases/upgrade/plan/fleet.h"

#include <algorithm>
#include <set>

#include "base/json_in.h"
#include "machines/plan/maintenance.h"
#include "phases/reconfigure/plan/fleet.h"
#include "phases/setup/plan/fleet.h"
#include "phases/upgrade/plan/fleet_checks.h"
#include "plan/machines/differences.h"
#include "plan/machines/file_sets.h"
#include "plan/machines/needed_images.h"
#include "plan/pods/manual_changes.h"

namespace kcluster {
namespace {

using Lane = FleetLane;

class UpgradePlanner {
 public:
  UpgradePlanner(const MachinesFile& file, const Survey& survey, const FleetUpgrade& upgrade,
                 const std::string& batch, FleetPlan& plan)
      : file_(file),
        survey_(survey),
        upgrade_(upgrade),
        batch_(batch),
        plan_(plan),
        members_(reached_machines(survey)),
        addons_lag_(survey.has_deferred_addons) {
    std::erase_if(members_, [](const SeenMachine* each) { return !each->is_member(); });
  }

  void plan() {
    for (const auto& step : upgrade_.path()) {
      add_stages(&UpgradePlanner::etcd, step);
      add_control_planes(step);
      add_stages(&UpgradePlanner::kubelet, step);
    }
    add_upgrade_checks(file_, survey_, upgrade_, plan_);
  }

 private:
  bool is_first(const UpgradeStep& step) const { return &step == &upgrade_.path().front(); }
  bool is_last(const UpgradeStep& step) const { return &step == &upgrade_.path().back(); }
  std::string rollback_hint() const { return "to roll back: " + file_.command("upgrade rollback"); }

  using Rule = Lane (UpgradePlanner::*)(const SeenMachine&, const UpgradeStep&) const;

  void add_stages(Rule rule, const UpgradeStep& step, FleetStage stage = {}) {
    stage.disruptive = true;
    for (const auto* machine : members_) {
      auto& lane = stage.lanes.emplace_back((this->*rule)(*machine, step));
      if (lane.empty() || !addons_lag_) continue;
      auto& hint = lane.front().failure_hint;
      hint = "kube-proxy and CoreDNS are behind the control plane until the next apply" +
             (hint.empty() ? "" : "; " + hint);
    }
    plan_.add_rolling(std::move(stage), survey_, batch_);
  }

  /// A rollback begins with the last control plane, so that one changes the add-ons.
  void add_control_planes(const UpgradeStep& step) {
    const auto before = plan_.stages.size();
    add_stages(&UpgradePlanner::control_plane, step, {.rolls_out_addons = true});
    if (plan_.stages.size() > before) {
      addons_lag_ = !upgrade_.upgrades_addons(step);
      if (!addons_lag_)
        plan_.stages.back().lanes.front().front().restarts += ", " + addon_restarts(survey_);
    } else if (survey_.exists && upgrade_.are_addons_behind()) {
      const auto is_member = [this](const std::string& name) {
        return survey_.machine(name).is_member();
      };
      const auto names = survey_.control_planes();
      const auto version = step.version.text();
      plan_.add({.lanes = {{{*std::find_if(names.rbegin(), names.rend(), is_member),
                             "upgrade kube-proxy and CoreDNS for " + version,
                             UpgradeAddons{version}, addon_restarts(survey_)}}},
                 .disruptive = true,
                 .rolls_out_addons = true});
      addons_lag_ = false;
    }
  }

  UpgradeControlPlane::Addons addons_of(const UpgradeStep& step) const {
    using Addons = UpgradeControlPlane::Addons;
    if (!upgrade_.upgrades_addons(step)) return Addons::deferred;
    const auto is_control_plane = [](const SeenMachine* each) { return each->spec.control_plane; };
    return std::ranges::count_if(members_, is_control_plane) > 1 ? Addons::included
                                                                 : Addons::afterwards;
  }

  Lane etcd(const SeenMachine& machine, const UpgradeStep& step) const {
    const auto& name = machine.spec.name;
    const auto is_due = [&](const UpgradeStep& each) { return each.etcd_members.contains(name); };
    if (is_due(step)) {
      const auto tag = upgrade_.etcd_patch_tag(machine, step);
      return {{name, "upgrade etcd to " + tag + " first", UpgradeEtcd{tag}, "etcd"}};
    }
    if (!is_first(step) || machine.facts->unfinished != Unfinished::upgrade_etcd) return {};
    // If it had not yet written its manifest, the second step's action finishes it.
    if (const auto& path = upgrade_.path(); path.size() > 1 && is_due(path[1])) return {};
    return {{name, "finish the upgrade of etcd", UpgradeEtcd(), "etcd"}};
  }

  /// Another patch release is only caught up with if no further step follows.
  bool is_behind(const MachineFacts& facts, const UpgradeStep& step) const {
    if (!is_first(step) || facts.unfinished == Unfinished::upgrade_node) return true;
    if (is_last(step)) return facts.control_plane != step.version.text();
    return Version::parse(facts.control_plane).value_or(step.version).minor < step.version.minor;
  }

  Lane control_plane(const SeenMachine& machine, const UpgradeStep& step) const {
    const auto version = step.version.text();
    const bool leads = (is_first(step) && machine.facts->unfinished == Unfinished::upgrade_apply) ||
                       (machine.spec.name == survey_.leader && survey_.version != version);
    if (!machine.spec.control_plane || (!leads && !is_behind(*machine.facts, step))) return {};
    return {{.machine = machine.spec.name,
             .summary = "upgrade the control plane to " + version,
             .work = UpgradeControlPlane{version, leads, addons_of(step)},
             .restarts = "etcd, control plane",
             .failure_hint = leads ? "" : rollback_hint(),
             .version = version}};
  }

  /// A node that an earlier run has drained is brought back as it was begun.
  bool skips_drain(const SeenMachine& machine, const UpgradeStep& step) const {
    const auto running = Version::parse(running_kubelet(survey_, machine));
    return !file_.drains_for_patches && running && running->minor == step.version.minor &&
           !is_in_maintenance(survey_, machine.spec.name);
  }

  Lane kubelet(const SeenMachine& machine, const UpgradeStep& step) const {
    const auto version = step.version.text();
    const auto runtimes = upgrade_.runtime_upgrades(machine);
    const auto runtime = std::ranges::find(runtimes, version, &RuntimeUpgrade::step);
    MachineAction action{.machine = machine.spec.name,
                         .summary = "drain, upgrade the kubelet to " + version,
                         .work = UpgradeKubelet{version},
                         .restarts = "kubelet, pods",
                         .drains = true,
                         .failure_hint = rollback_hint(),
                         .version = version};
    const bool is_due = step.kubelets.contains(machine.spec.name);
    if (runtime == runtimes.end() && is_due && skips_drain(machine, step))
      return {{.machine = action.machine,
               .summary = "upgrade the kubelet to " + version + " without a drain; no pod restarts",
               .work = UpgradeKubelet{version, {}, true},
               .restarts = "kubelet",
               .failure_hint = action.failure_hint,
               .version = version}};
    if (runtime == runtimes.end()) return is_due ? Lane{action} : Lane();
    if (is_due) {
      action.work = UpgradeKubelet{version, *runtime};
      action.summary += " and " + runtime->words();
      if (skips_drain(machine, step)) action.summary += "; the new runtime needs the drain";
      action.restarts = runtime->restarts(machine.spec);
      return {action};
    }
    action.work = UpgradeRuntime{*runtime};
    action.summary = "drain, upgrade " + runtime->words();
    action.restarts = runtime->runtime + ", pods";
    action.failure_hint.clear();
    return {action};
  }

  const MachinesFile& file_;
  const Survey& survey_;
  const FleetUpgrade& upgrade_;
  const std::string& batch_;
  FleetPlan& plan_;
  std::vector<const SeenMachine*> members_;  ///< the leader first
  bool addons_lag_;                          ///< after the stages that are planned so far
};

}  // namespace

LoadBundle plan_bundled_images(const SeenMachine& machine, const MachinesFile& file,
                               const Survey& survey, const FleetUpgrade& upgrade) {
  auto wanted = upgrade.images_of(machine);
  if (const auto& running = upgrade.path().front().version;
      machine.is_member() && find_minor(running))
    std::ranges::copy(images_in_version(file, machine.spec, running.text()),
                      std::back_inserter(wanted));
  auto load = plan_bundle_load(wanted, file, survey, machine);
  for (const auto& name : load.images)
    if (machine.images.differing.contains(name)) load.replaced.insert(name);
  return load;
}

FleetLane plan_downloads(const SeenMachine& machine, const MachinesFile& file, const Survey& survey,
                         const FleetUpgrade& upgrade) {
  const auto& name = machine.spec.name;
  FleetLane lane;
  if (!file.bundle.empty() && (!machine.is_member() || machine.lacks_bundled_images ||
                               upgrade.path().back().kubelets.contains(name)))
    // A registry may have them all; the action reports a bundle for another architecture.
    if (const auto load = plan_bundled_images(machine, file, survey, upgrade);
        !load.images.empty() || !file.is_offline())
      lane.push_back({name, load_summary(load), load});
  if (survey.nodes.contains(name) && has_missing_images_taint(survey.nodes.at(name)))
    lane.push_back({name, "let it take pods again", SetMissingImagesTaint{name, false}});
  const auto fetch = [&](const std::string& what) {
    return file.is_offline() ? "copy " + what + " from the bundle" : "download " + what;
  };
  if (file.install_packages) {
    for (const auto& version : upgrade.kubelets_to_install(machine))
      lane.push_back({name, fetch("the kubelet " + version), DownloadKubelet{version}});
    for (const auto& runtime : upgrade.runtime_upgrades(machine))
      lane.push_back({name, fetch("the upgrade of " + runtime.words()), DownloadRuntime{runtime}});
  }
  const bool is_long = upgrade.spans_several_minors();
  const auto first =
      is_long && machine.is_member() ? upgrade.path()[1].version.text() + " to " : "";
  if (auto images = upgrade.images_to_pull(machine); !images.empty())
    lane.push_back({name, "pull the images of " + first + file.version(),
                    PullImages{std::move(images), is_long && !file.ignores("ImagePull")}});
  return lane;
}

void add_upgrade_stages(const MachinesFile& file, const Survey& survey, const FleetUpgrade& upgrade,
                        const std::string& batch, FleetPlan& plan) {
  UpgradePlanner(file, survey, upgrade, batch, plan).plan();
}

}  // namespace kcluster
