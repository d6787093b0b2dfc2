#include "machines/commands/restore/restore_run.h"

#include "host/memory_stream.h"
#include "machines/commands/restore/loss.h"
#include "machines/commands/restore/restore_nodes.h"
#include "plan/machines/recovery_plan.h"
#include "plan/restore/plan.h"

namespace kcluster {
namespace {

class RecoveryRun {
 public:
  RecoveryRun(ClusterRecovery recovery, bool prune, Members& members)
      : recovery_(std::move(recovery)), prune_(prune), members_(members) {}

  void checkpoint(const std::string& name) {
    has_begun_ = true;
    if (name == kRecoveryUndone) return remove({kSentBackup, kSentRestoreFile, kRecoveryJournal});
    recovery_.stage = recovery_stage_named(name);
    save_recovery(recovery_, members_.fleet);
    if (recovery_.stage == ClusterRecovery::Stage::nodes) remove({kSentBackup});
  }

  void act(const MachineAction& action) {
    using Kind = MachineAction::Kind;
    if (action.kind == Kind::remove_lost_nodes)
      return remove_lost_nodes(recovery_, prune_, members_);
    if (action.kind == Kind::reconnect) return reconnect_node(action.machine, recovery_, members_);
    if (action.kind == Kind::complete_restore) return complete_restore(recovery_, members_);
    auto& remote = members_.fleet.at(action.machine);
    const bool is_alone =
        action.kind == Kind::restore_onto_new_machine && recovery_.machines.size() == 1;
    if (action.kind != Kind::stop_for_restore && !is_alone && has_started(remote)) return;
    if (action.kind != Kind::start_restored && !is_alone)
      remote.upload(MemoryBytes(to_json(recovery_.spec).dump()), kSentRestoreFile);
    remote.step(action.summary, action.command.value());
  }

  bool has_begun() const { return has_begun_; }

  std::string way_on() const {
    return std::string("run the same command again to continue") +
           (recovery_.undoable && !recovery_.is_undoing()
                ? "; to go back: " + members_.file.command("etcd restore") + " --undo"
                : "");
  }

 private:
  bool has_started(Remote& remote) const {
    const auto facts = remote.facts();
    const bool has_it = facts.restore == recovery_.spec.id;  // an undo forgets it at its end
    return recovery_.is_undoing() ? !has_it : has_it && facts.restore_finished;
  }

  void remove(const std::vector<std::string>& paths) {
    for (const auto& name : recovery_.machines) members_.fleet.at(name).remove(paths);
  }

  ClusterRecovery recovery_;
  bool prune_, has_begun_ = false;
  Members& members_;
};

}  // namespace

void run_recovery(const FleetPlan& plan, ClusterRecovery recovery, bool prune, Executor& executor,
                  Members& members, const std::function<void(const MachineAction&)>& prepare) {
  members.survey.leader = recovery.machines.front();
  RecoveryRun run(std::move(recovery), prune, members);
  const Handlers handlers{[&](const MachineAction& action, Maintenance&) {
                            run.has_begun() ? run.act(action) : prepare(action);
                          },
                          std::bind_front(&RecoveryRun::checkpoint, &run)};
  try {
    if (executor.execute(plan, handlers, members) == RunOutcome::stopped)
      members.fleet.require_no_failure();
  } catch (Error& error) {
    if (error.remedy.empty() && run.has_begun()) error.remedy = run.way_on();
    throw;
  }
  executor.report_end(plan.summary, members);
}

}  // namespace kcluster
