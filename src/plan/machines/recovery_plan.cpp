#include "plan/machines/recovery_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

namespace kcluster {
namespace {

class RecoveryPlanner {
 public:
  using Stage = ClusterRecovery::Stage;
  using Kind = MachineAction::Kind;

  RecoveryPlanner(const MachinesFile& file, const Survey& survey, const ClusterRecovery& recovery,
                  bool keep_tokens)
      : file_(file), survey_(survey), recovery_(recovery), keep_tokens_(keep_tokens) {}

  FleetPlan restore() {
    if (recovery_.onto_new_machine)
      start_new_machines();
    else
      replace_data({Stage::stop, Stage::build, Stage::start}, false);
    if (reaches(Stage::nodes)) {
      on_leader(Kind::remove_lost_nodes, "remove the nodes of lost machines");
      if (recovery_.rehearsal == Rehearsal::none) reconnect();  // a copy has no surviving nodes
      on_leader(Kind::complete_restore, "check the restored nodes and their pods");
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
        plan_.add({.lanes = {{command_action(name, "reset: it joined the restored cluster",
                                             node_command::reset(false))}},
                   .essential = true});
    replace_data({Stage::undo_stop, Stage::undo_build, Stage::undo_start}, true);
    reaches(Stage::undo_nodes);
    reconnect();
    on_leader(Kind::complete_restore, "check the nodes");
    plan_.add({.essential = true, .refreshes_kubeconfig = true, .checkpoint = kRecoveryUndone});
    plan_.question = "Undo the restore of " + recovery_.backup + "?";
    plan_.summary = "etcd has its previous data again; next: " + file_.command("apply");
    return plan_;
  }

 private:
  /// Adds its checkpoint, unless the recovery is past that stage.
  bool reaches(Stage stage) {
    if (recovery_.stage > stage) return false;
    plan_.add({.essential = true, .checkpoint = recovery_stage_name(stage)});
    return true;
  }

  void on_leader(Kind kind, const std::string& summary) {
    plan_.add({.lanes = {{{kind, recovery_.machines.front(), summary}}}, .essential = true});
  }

  void on_each(Kind kind, const std::string& summary,
               const std::function<NodeCommand(const MachineSpec&)>& command) {
    FleetStage stage{.essential = true};
    for (const auto& name : recovery_.machines)
      stage.lanes.push_back({{.kind = kind,
                              .machine = name,
                              .summary = summary,
                              .command = command(survey_.machine(name).spec)}});
    plan_.add(stage);
  }

  void replace_data(const std::array<Stage, 3>& stages, bool undoing) {
    if (reaches(stages[0]))
      on_each(Kind::stop_for_restore, "stop the control plane",
              [](const auto&) { return node_command::stop_for_restore(); });
    if (reaches(stages[1]))
      on_each(Kind::command, undoing ? "bring back etcd's previous data" : "build etcd's data",
              [&](const auto&) { return node_command::build_data(recovery_, undoing); });
    if (reaches(stages[2]))
      on_each(Kind::start_restored, "start the control plane", [this](const auto&) {
        return node_command::start_restored(recovery_, keep_tokens_);
      });
  }

  void start_new_machines() {
    if (!reaches(Stage::start)) return;
    on_each(Kind::restore_onto_new_machine, "restore the control plane", [this](const auto& spec) {
      return node_command::restore_onto_new_machine(recovery_, file_, spec);
    });
    if (file_.virtual_ip.empty()) return;
    for (const auto& name : std::span(recovery_.machines).subspan(1))
      plan_.add({.lanes = {{command_action(
                     name, "share the virtual IP",
                     node_command::set_endpoint(file_, survey_.machine(name).spec))}},
                 .essential = true});
  }

  void reconnect() {
    FleetStage stage;
    for (const auto& name : survey_.workers())
      if (survey_.machine(name).is_member())
        stage.lanes.push_back(
            {{Kind::reconnect, name, "reconnect the kubelet; its pods keep running"}});
    plan_.add(stage);
  }

  const MachinesFile& file_;
  const Survey& survey_;
  const ClusterRecovery& recovery_;
  bool keep_tokens_;
  FleetPlan plan_;
};

}  // namespace

FleetPlan plan_recovery_run(const MachinesFile& file, const Survey& survey,
                            const ClusterRecovery& recovery, bool keep_tokens) {
  return RecoveryPlanner(file, survey, recovery, keep_tokens).restore();
}

FleetPlan plan_new_recovery(const MachinesFile& file, const Survey& survey,
                            const ClusterRecovery& recovery, bool keep_tokens,
                            FleetPlan preparation, FleetPlan closing) {
  auto plan = std::move(preparation);
  const auto prepared = plan.actions();
  FleetStage copies{.essential = true};
  for (const auto& name : recovery.machines)
    copies.lanes.push_back({{MachineAction::Kind::receive_data, name, "receive the data"}});
  plan.add(copies);
  auto run = plan_recovery_run(file, survey, recovery, keep_tokens);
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
      plan.remarks.emplace_back(machine.spec.name, "nothing: it cannot be reached");
  for (const auto& name : recovery.left_out)
    if (recovery.rehearsal == Rehearsal::none &&
        std::ranges::count(file.machines, name, &MachineSpec::name) == 0)
      plan.remarks.emplace_back(name, "remove from the cluster; it must never start again");
  return plan;
}

FleetPlan plan_recovery_undo(const MachinesFile& file, const Survey& survey,
                             const ClusterRecovery& recovery, bool keep_tokens) {
  return RecoveryPlanner(file, survey, recovery, keep_tokens).undo();
}

}  // namespace kcluster
