#include "phases/recovery/restore_run.h"

#include <algorithm>

#include "host/timeout_remedy.h"
#include "phases/recovery/plan/fleet.h"
#include "phases/restore/loss.h"

namespace kcluster {
namespace {

ClosingPlan closing_of(const FleetPlan& plan, const ClusterRecovery& recovery) {
  if (std::ranges::count(plan.stages, kRecoveryUndone, &FleetStage::checkpoint) == 0)
    return NoClosingPlan("a restore goes on with an `apply`, which has one");
  const auto due = [&recovery](const Members& now) {
    std::vector<DueStep> steps;
    for (const auto& name : recovery.machines)
      if (const auto& facts = now.facts(name);
          facts.restore == recovery.spec.id || !facts.recovery.empty())
        steps.push_back({name, "undo the restore", "it still has the restore on record"});
    return steps;
  };
  return PlansAgain{"the restore is not undone everywhere", due};
}

}  // namespace

std::optional<ClusterRecovery> run_recovery(const FleetPlan& plan, ClusterRecovery recovery,
                                            Executor& executor, Members& members,
                                            std::optional<Time> began) {
  const auto& clock = members.here.clock;
  bool is_planned = false, has_checkpoint = false;
  Time shown;
  const auto remove = [&](const Remote::Words& paths) {
    for (const auto& name : recovery.machines) members.fleet.at(name).remove(paths);
  };
  // The stages after the first round only forecast the `apply`, which plans for itself.
  const auto plan_once = [&](const Survey&) {
    return std::exchange(is_planned, true) ? FleetPlan{.summary = plan.summary} : plan;
  };
  FleetCommand command{plan_once, closing_of(plan, recovery)};
  command.show = [&](const FleetPlan& prepared) {
    executor.report_plan(prepared);
    shown = clock.now();
  };
  command.begin = [&] {
    members.survey.leader = recovery.machines.front();
    if (began)
      recovery.began =
          std::chrono::floor<Seconds>((*began + (clock.now() - shown)).time_since_epoch()).count();
  };
  command.checkpoint = [&](const std::string& name) {
    has_checkpoint = true;
    if (name == kRecoveryUndone) return remove({kSentBackup, kSentRestoreFile, kRecoveryJournal});
    recovery.stage = recovery_stage_named(name);
    save_recovery(recovery, members.fleet);
    if (recovery.stage == ClusterRecovery::Stage::nodes) remove({kSentBackup});
  };
  try {
    if (executor.run(command, members).outcome == RunOutcome::only_shown) return std::nullopt;
  } catch (Error& error) {
    if (!lacks_specific_remedy(error) || !has_checkpoint) throw;
    error.remedy = "run the same command again to continue";
    if (recovery.undoable && !recovery.is_undoing())
      error.remedy += "; to go back: " + members.file.command("etcd restore") + " --undo";
    throw;
  }
  return recovery;
}

}  // namespace kcluster
