#include "phases/recovery/plan/fleet.h"
#include "phases/network/plan/fleet.h"
#include "phases/reset/plan/fleet.h"
#include "plan/reset/plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

namespace kcluster {
namespace {

class RecoveryPlanner {
 public:
  using Stage = ClusterRecovery::Stage;
  using Step = RunRestoreStep::Step;

  RecoveryPlanner(const MachinesFile& file, const Survey& survey, const ClusterRecovery& recovery,
                  RecoveryChoices choices)
      : file_(file), survey_(survey), recovery_(recovery), choices_(choices) {}

  FleetPlan restore() {
    if (recovery_.onto_new_machine)
      start_new_machines();
    else
      replace_data({Stage::stop, Stage::build, Stage::start}, false);
    if (reaches(Stage::nodes)) {
      on_leader("remove the nodes of lost machines", RemoveLostNodes{recovery_, choices_.prune});
      resolve_endpoint();
      if (recovery_.rehearsal == Rehearsal::none) reconnect();  // a copy has no surviving nodes
      on_leader("check the restored nodes and their pods", CompleteRestore{recovery_});
    }
    reaches(Stage::join);
    plan_.stages.back().plans_again = plan_.stages.back().refreshes_kubeconfig = true;
    plan_.summary =
        fmt::format("the {} is restored from {}",
                    recovery_.rehearsal == Rehearsal::none ? "cluster" : "copy", recovery_.backup);
    plan_.question = "The restore of " + recovery_.backup + " was interrupted. Continue it?";
    return plan_;
  }

  /// A control plane that joined the restored cluster has no place in the old one.
  FleetPlan undo() {
    for (const auto& name : surviving_control_planes(survey_))
      if (!recovery_.is_undoing() && !recovery_.restores(name))
        plan_.add(step_alone({name, "reset: it joined the restored cluster",
                              ResetMachine{{node_command::reset({})}}}));
    replace_data({Stage::undo_stop, Stage::undo_build, Stage::undo_start}, true);
    reaches(Stage::undo_nodes);
    reconnect();
    on_leader("check the nodes", CompleteRestore{recovery_});
    plan_.add({.essential = true, .refreshes_kubeconfig = true, .checkpoint = kRecoveryUndone});
    plan_.question = "Undo the restore of " + recovery_.backup + "?";
    plan_.summary = "etcd has its previous data again; next: " + file_.command("apply");
    return plan_;
  }

 private:
  /// Adds its checkpoint, unless the recovery is past that stage.
  bool reaches(Stage stage) {
    if (recovery_.stage > stage) return false;
    recovery_.stage = stage;
    plan_.add({.essential = true, .checkpoint = recovery_stage_name(stage)});
    return true;
  }

  void on_leader(const std::string& summary, Work work) {
    plan_.add(step_alone({recovery_.machines.front(), summary, std::move(work)}));
  }

  void on_each(const std::string& summary, const std::function<Work(const MachineSpec&)>& work) {
    FleetStage stage{.essential = true};
    for (const auto& name : recovery_.machines)
      stage.lanes.push_back({{.machine = name,
                              .summary = summary,
                              .work = work(survey_.machine(name).spec),
                              .adds_node = recovery_.onto_new_machine}});
    plan_.add(stage);
  }

  void replace_data(const std::array<Stage, 3>& stages, bool undoing) {
    if (reaches(stages[0]))
      on_each("stop the control plane", [this](const auto&) {
        return RunRestoreStep{recovery_, Step::stop, node_command::stop_for_restore()};
      });
    if (reaches(stages[1]))
      on_each(undoing ? "bring back etcd's previous data" : "build etcd's data", [&](const auto&) {
        return BuildData{{node_command::build_data(recovery_, undoing)}, undoing};
      });
    if (reaches(stages[2]))
      on_each("start the control plane", [this](const auto&) {
        return RunRestoreStep{recovery_, Step::start,
                              node_command::start_restored(recovery_, choices_.keep_tokens)};
      });
  }

  void start_new_machines() {
    if (!reaches(Stage::start)) return;
    on_each("restore the control plane", [this](const auto& spec) {
      auto command = node_command::restore_onto_new_machine(recovery_, file_, spec);
      if (choices_.keep_tokens) command.words.emplace_back("--keep-tokens");
      return RunRestoreStep{recovery_, Step::new_machine, command};
    });
    if (file_.virtual_ip.empty() || recovery_.machines.size() == 1) return;
    for (const auto& name : std::span(recovery_.machines).subspan(1))
      plan_.add(step_alone(
          {name, "share the virtual IP",
           ShareVirtualIp{{node_command::set_endpoint(file_, survey_.machine(name).spec)}}}));
    on_leader("start keepalived on all control planes", SyncVirtualIps{recovery_.machines});
  }

  void resolve_endpoint() {
    const auto& entry = recovery_.endpoint_host;
    const bool has_moved = !entry.lost_address.empty() && entry.address != entry.lost_address;
    FleetStage stage;
    for (const auto& machine : survey_.machines)
      if (!entry.name.empty() && machine.facts && !recovery_.restores(machine.spec.name) &&
          (!machine.is_member() || has_moved))
        stage.lanes.push_back(
            {{machine.spec.name,
              fmt::format("resolve {} to {} in /etc/hosts", entry.name, entry.address),
              ResolveEndpoint{entry, machine.is_member()}}});
    plan_.add(stage);
  }

  void reconnect() {
    FleetStage stage;
    for (const auto& name : survey_.workers())
      if (survey_.machine(name).is_member())
        stage.lanes.push_back(
            {{name, "reconnect the kubelet; its pods keep running", ReconnectNode{recovery_}}});
    plan_.add(stage);
  }

  const MachinesFile& file_;
  const Survey& survey_;
  ClusterRecovery recovery_;  ///< at the stage that is being planned
  RecoveryChoices choices_;
  FleetPlan plan_;
};

std::string remark_on_unreachable(const ClusterRecovery& recovery) {
  std::string remark = "nothing: it cannot be reached";
  const auto& entry = recovery.endpoint_host;
  if (entry.lost_address.empty() || entry.address == entry.lost_address) return remark;
  return fmt::format("{}; once it is back, resolve {} to {} in its /etc/hosts", remark, entry.name,
                     entry.address);
}

}  // namespace

FleetPlan plan_recovery_run(const MachinesFile& file, const Survey& survey,
                            const ClusterRecovery& recovery, RecoveryChoices choices) {
  return RecoveryPlanner(file, survey, recovery, choices).restore();
}

FleetPlan plan_new_recovery(const MachinesFile& file, const Survey& survey, const ReceiveData& data,
                            RecoveryChoices choices, FleetPlan preparation, FleetPlan closing) {
  const auto& recovery = data.recovery;
  auto plan = std::move(preparation);
  const auto prepared = plan.actions();
  FleetStage copies{.essential = true};
  for (const auto& name : recovery.machines)
    copies.lanes.push_back({{name, "receive the data", data}});
  plan.add(copies);
  auto run = plan_recovery_run(file, survey, recovery, choices);
  std::ranges::move(run.stages, std::back_inserter(plan.stages));
  plan.summary = run.summary;
  const auto is_prepared = [&](const MachineAction& action) {
    return std::ranges::any_of(prepared, [&](const MachineAction& each) {
      return each.machine == action.machine && each.summary == action.summary;
    });
  };
  for (auto& stage : closing.stages) {
    for (auto& lane : stage.lanes) std::erase_if(lane, is_prepared);
    plan.add(std::move(stage));
  }
  for (const auto& machine : survey.machines)
    if (!machine.facts)
      plan.remarks.emplace_back(machine.spec.name, remark_on_unreachable(recovery));
  for (const auto& name : recovery.left_out)
    if (recovery.rehearsal == Rehearsal::none &&
        std::ranges::count(file.machines, name, &MachineSpec::name) == 0)
      plan.remarks.emplace_back(name, "remove from the cluster; it must never start again");
  return plan;
}

FleetPlan plan_recovery_undo(const MachinesFile& file, const Survey& survey,
                             const ClusterRecovery& recovery, RecoveryChoices choices) {
  return RecoveryPlanner(file, survey, recovery, choices).undo();
}

}  // namespace kcluster
