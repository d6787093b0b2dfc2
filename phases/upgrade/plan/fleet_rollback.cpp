#include "phases/upgrade/plan/fleet_rollback.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/nodes.h"
#include "kubernetes/versions.h"
#include "machines/plan/maintenance.h"
#include "phases/setup/plan/fleet.h"
#include "phases/upgrade/plan/fleet_path.h"
#include "plan/machines/differences.h"

namespace kcluster {
namespace {

class RollbackPlanner {
 public:
  RollbackPlanner(const MachinesFile& file, const Survey& survey)
      : file_(file), survey_(survey), control_planes_(survey.control_planes()) {
    std::ranges::stable_sort(control_planes_, std::greater(), [this](const std::string& name) {
      return upgrade_of(name, "started");
    });
    from_ = upgrade_of(control_planes_.front(), "from");
    to_ = upgrade_of(control_planes_.front(), "to");
    std::erase_if(control_planes_, [this](const std::string& name) {
      return facts(name).control_plane != to_ && !has_upgrade(name);
    });
  }

  FleetPlan plan(const DrainChoices& choices) const {
    auto plan = plan_with_drains(choices);
    if (control_planes_.empty() || !Version::parse(from_))
      throw Error("there is no upgrade to roll back",
                  "see `kcluster upgrade status` on a control plane", Exit::usage);
    const auto kubelets = newer_kubelets();
    refuse_faults(kubelets);
    plan.add(plan_image_reload(file_, survey_));
    FleetStage drains{.essential = true};
    for (const auto& name : kubelets) drains.lanes.push_back({downgrade(name)});
    plan.add_rolling(drains, survey_, choices.batch);
    for (const auto& name : control_planes_)
      plan.add({.lanes = {{roll_back(name)}},
                .essential = true,
                .refreshes_kubeconfig = name == control_planes_.back(),
                .rolls_out_addons = true});
    plan.question =
        fmt::format("Roll back from {} to {}? etcd keeps its current data.", to_, from_);
    plan.summary = fmt::format(
        "the cluster runs {0} again; set `kubernetesVersion: {0}` in the file, or the next apply "
        "upgrades it",
        from_);
    return plan;
  }

  std::vector<MachineAction> remaining() const {
    std::vector<MachineAction> actions;
    if (!Version::parse(from_)) return actions;
    for (const auto& name : newer_kubelets()) actions.push_back(downgrade(name));
    for (const auto& name : control_planes_) actions.push_back(roll_back(name));
    return actions;
  }

 private:
  const MachineFacts& facts(const std::string& name) const { return *survey_.machine(name).facts; }

  MachineAction roll_back(const std::string& name) const {
    return {name, "roll the control plane back to " + from_,
            RollBackControlPlane{{node_command::roll_back_upgrade()}, from_}, restarts_of(name)};
  }

  /// The control plane that was upgraded last has changed the add-ons, unless it has deferred them.
  std::string restarts_of(const std::string& name) const {
    const bool with_addons = name == control_planes_.front() && !survey_.has_deferred_addons;
    return "etcd, control plane" + (with_addons ? ", " + addon_restarts(survey_) : "");
  }

  std::optional<RuntimeUpgrade> runtime_of(const std::string& name) const {
    if (!survey_.nodes.contains(name)) return std::nullopt;
    return runtime_rollback(file_, survey_.machine(name), survey_.nodes.at(name),
                            *Version::parse(from_));
  }

  MachineAction downgrade(const std::string& name) const {
    const auto runtime = runtime_of(name);
    return {.machine = name,
            .summary = "drain, go back to the kubelet " + from_ +
                       (runtime ? ", and take " + runtime->words() : ""),
            .work = DowngradeKubelet{from_, runtime},
            .restarts = runtime ? runtime->restarts(survey_.machine(name).spec) : "",
            .drains = true};
  }

  std::string upgrade_of(const std::string& name, const std::string& field) const {
    return string_in(survey_.machine(name).upgrade, "/upgrade/" + field);
  }

  bool has_upgrade(const std::string& name) const {
    return upgrade_of(name, "to") == to_ && upgrade_of(name, "state") != "undone";
  }

  bool runs_new_kubelet(const std::string& name) const {
    return survey_.nodes.contains(name) && running_kubelet(survey_.nodes.at(name)) == to_;
  }

  /// Workers first. A machine that has lost its power may have the old kubelet with the new CRI-O.
  std::vector<std::string> newer_kubelets() const {
    if (from_ == to_) return {};
    const bool changes_minor =
        Version::parse(to_).value_or(Version()).minor != Version::parse(from_)->minor;
    auto names = survey_.workers();
    std::ranges::copy(survey_.control_planes(), std::back_inserter(names));
    std::erase_if(names, [&](const std::string& name) {
      return !runs_new_kubelet(name) && facts(name).kubelet != to_ &&
             !(changes_minor && runtime_of(name)) &&
             !survey_.machine(name).upgrade.contains("drained");
    });
    return names;
  }

  void refuse_faults(const std::vector<std::string>& kubelets) const {
    Error error("the checks failed; nothing was changed", "", Exit::preflight);
    const auto add = [&](const std::string& name, const std::string& what,
                         const std::string& remedy) {
      error.findings.push_back({Finding::Weight::error, name, "", what, remedy});
    };
    for (const auto& name : control_planes_) {
      if (!has_upgrade(name))
        add(name, "it joined with " + to_ + ", so it has nothing to go back to",
            "take it out of the file, apply with --prune, and add it again after the rollback");
      if (const auto blocker = string_in(survey_.machine(name).upgrade, "/rollbackBlockedBy");
          !blocker.empty())
        add(name,
            "`" + blocker +
                "` has run since the upgrade, so the certificates saved before it no longer work",
            "stay on this version");
    }
    for (const auto& node : survey_.nodes)
      if (runs_new_kubelet(node.first) &&
          std::ranges::count(file_.machines, node.first, &MachineSpec::name) == 0)
        add(node.first, "its kubelet is " + to_ + ", but it is not in the file",
            has_unmanaged_label(node.second) ? "have its owner downgrade or remove it" : "add it");
    for (const auto& machine : survey_.machines)
      if (!machine.facts && runs_new_kubelet(machine.spec.name))
        add(machine.spec.name,
            "it cannot be reached, and its kubelet " + to_ + " would be newer than the API servers",
            "start it; if it is gone for good, take it out of the file and apply with --prune");
    for (const auto& name : kubelets) {
      if (facts(name).kubelet == from_) continue;
      if (!file_.install_packages)
        add(name, "it lacks the kubelet " + from_, "install that, or set `install: packages`");
      else if (const auto found = unpackaged_kubelet(survey_.machine(name), {from_}))
        error.findings.push_back(*found);
    }
    if (!error.findings.empty()) throw error;
  }

  const MachinesFile& file_;
  const Survey& survey_;
  std::vector<std::string> control_planes_;  ///< the one that was upgraded last comes first
  std::string from_, to_;
};

}  // namespace

FleetPlan plan_rollback(const MachinesFile& file, const Survey& survey,
                        const DrainChoices& choices) {
  return RollbackPlanner(file, survey).plan(choices);
}

std::vector<MachineAction> plan_remaining_rollback(const MachinesFile& file, const Survey& survey) {
  return RollbackPlanner(file, survey).remaining();
}

}  // namespace kcluster
