#include "plan/machines/upkeep.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/versions.h"

namespace kcluster {
namespace {

class RollbackPlanner {
 public:
  RollbackPlanner(const MachinesFile& file, const Survey& survey)
      : file_(file), survey_(survey), control_planes_(survey.control_planes()) {
    std::ranges::stable_sort(control_planes_, std::greater(),
                             [this](const std::string& name) { return upgrade_of(name, "began"); });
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
    FleetStage drains{.essential = true};
    for (const auto& name : kubelets) drains.lanes.push_back({downgrade(name)});
    plan.add_rolling(drains, survey_, choices.batch);
    for (const auto& name : control_planes_)
      plan.add({.lanes = {{command_action(name, "roll the control plane back to " + from_,
                                          node_command::roll_back_upgrade())}},
                .essential = true,
                .refreshes_kubeconfig = name == control_planes_.back()});
    plan.question =
        fmt::format("Roll back from {} to {}? etcd keeps its current data.", to_, from_);
    plan.summary = fmt::format(
        "the cluster runs {0} again; set `kubernetesVersion: {0}` in the file, or the next apply "
        "upgrades it",
        from_);
    return plan;
  }

 private:
  const MachineFacts& facts(const std::string& name) const { return *survey_.machine(name).facts; }

  MachineAction downgrade(const std::string& name) const {
    const auto runtime =
        survey_.nodes.contains(name)
            ? runtime_rollback(file_, survey_.nodes.at(name), *Version::parse(from_))
            : std::nullopt;
    return {.kind = MachineAction::Kind::downgrade_kubelet,
            .machine = name,
            .summary = "drain, go back to the kubelet " + from_ +
                       (runtime ? ", and take " + runtime->words() : ""),
            .member = from_,
            .drains = true,
            .runtime = runtime};
  }

  std::string upgrade_of(const std::string& name, const std::string& field) const {
    return string_in(survey_.machine(name).upgrade, "/upgrade/" + field);
  }

  bool has_upgrade(const std::string& name) const {
    return upgrade_of(name, "to") == to_ && upgrade_of(name, "state") != "undone";
  }

  bool runs_new_kubelet(const std::string& name) const {
    return survey_.nodes.contains(name) &&
           string_in(survey_.nodes.at(name), "/status/nodeInfo/kubeletVersion") == to_;
  }

  /// Workers first.
  std::vector<std::string> newer_kubelets() const {
    auto names = survey_.workers();
    std::ranges::copy(survey_.control_planes(), std::back_inserter(names));
    std::erase_if(names, [this](const std::string& name) {
      return !runs_new_kubelet(name) && facts(name).kubelet != to_ &&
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
        add(node.first, "its kubelet is " + to_ + ", but it is not in the file", "add it");
    for (const auto& name : kubelets)
      if (!file_.install_packages && facts(name).kubelet != from_)
        add(name, "it lacks the kubelet " + from_, "install that, or set `install: packages`");
    if (!error.findings.empty()) throw error;
  }

  const MachinesFile& file_;
  const Survey& survey_;
  std::vector<std::string> control_planes_;  ///< the one that was upgraded last comes first
  std::string from_, to_;
};

}  // namespace

FleetPlan plan_reboot(const Survey& survey, const RebootOptions& options) {
  auto plan = plan_with_drains(options.drain);
  const auto summary = std::string("drain, ") + (options.run.empty() ? "" : "run the command, ") +
                       (options.if_needed ? "reboot if needed" : "reboot");
  FleetStage reboots{.essential = true};
  for (const auto& machine : survey.machines) {
    const auto& name = machine.spec.name;
    const bool idle = options.if_needed && options.run.empty() && !machine.facts->needs_reboot;
    if (std::ranges::count(survey.rebooted, name) > 0)
      plan.remarks.emplace_back(name, "nothing: the interrupted run has done it");
    else if (idle && !is_in_maintenance(survey, name))
      plan.remarks.emplace_back(name, "nothing: it needs no reboot");
    else
      reboots.lanes.push_back({{.kind = MachineAction::Kind::reboot,
                                .machine = name,
                                .summary = summary,
                                .drains = true,
                                .stops_machine = true}});
  }
  plan.summary = "no machine needs a reboot";
  if (reboots.lanes.empty() && survey.rebooted.empty()) return plan;
  if (survey.rebooted.empty()) plan.add({.checkpoint = kRebootBegins});
  plan.add_rolling(reboots, survey, options.drain.batch);
  plan.add({.checkpoint = kRebootEnds});
  plan.summary.clear();  // only the run can tell how many have rebooted
  plan.question = survey.control_planes().size() > 2
                      ? "Go ahead?"
                      : "The API is down while a control plane reboots.\nGo ahead?";
  return plan;
}

FleetPlan plan_rollback(const MachinesFile& file, const Survey& survey,
                        const DrainChoices& choices) {
  return RollbackPlanner(file, survey).plan(choices);
}

FleetPlan plan_reset_of_machines(const Survey& survey, bool clean_network) {
  const auto lane_of = [&](const std::string& name) {
    FleetLane lane{command_action(name, "reset", node_command::reset(clean_network))};
    lane.front().check = node_command::reset_preflight();
    return lane;
  };
  FleetPlan plan;
  FleetStage workers{.after_all = true};
  for (const auto& name : survey.workers()) workers.lanes.push_back(lane_of(name));
  plan.add(workers);
  std::vector<std::string> names;
  for (const auto& machine : survey.machines) names.push_back(machine.spec.name);
  for (auto machine = survey.machines.rbegin(); machine != survey.machines.rend(); ++machine)
    if (machine->spec.control_plane)
      plan.add({.lanes = {lane_of(machine->spec.name)}, .after_all = true});
  plan.question = "Delete the cluster with all its data on " + join(names, ", ") + "?";
  return plan;
}

}  // namespace kcluster
