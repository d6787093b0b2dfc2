#include "phases/recovery/restore.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "phases/recovery/plan/fleet.h"
#include "phases/recovery/restore_run.h"
#include "phases/recovery/restore_start.h"
#include "phases/restore/loss.h"

namespace kcluster {
namespace {

using Stage = ClusterRecovery::Stage;

ClusterRecovery undoable_recovery(const ClusterRestoreOptions& options, Members& members) {
  const auto recovery = last_recovery(members.survey);
  const auto is_last_there = [&](const std::string& name) {
    return members.facts(name).restore == recovery->spec.id;
  };
  if (!recovery || !can_continue(*recovery, members.survey) ||
      (recovery->undoable && !recovery->is_restoring() &&
       !std::ranges::all_of(recovery->machines, is_last_there)))
    throw Error("these machines have no restore from a file that could be undone",
                "one that was run on a node is undone there: kcluster etcd restore --undo",
                Exit::usage);
  if (!recovery->undoable)
    throw Error(
        recovery->onto_new_machine
            ? "the cluster was restored onto new machines, which had no data before"
            : "the restore cannot be undone: with their previous data, these control planes have "
              "no quorum",
        "restore another backup instead: " + members.file.command("etcd restore") + " BACKUP",
        Exit::usage);
  if (recovery->stage >= Stage::start && !recovery->is_undoing() &&
      !options.restore.choices.discard_writes)
    throw Error(
        "everything written since the restore would be lost",
        "to accept that: " + members.file.command("etcd restore") + " --undo --discard-writes",
        Exit::usage);
  return *recovery;
}

bool asks_for(const ClusterRecovery& recovery, const ClusterRestoreOptions& options) {
  const auto asked = asked_backup(options);
  return (asked == recovery.asked || asked == recovery.backup) &&
         recovery.rehearsal == options.restore.choices.rehearsal;
}

bool has_lost_quorum(const ClusterRestoreOptions& options, const Members& members) {
  const auto known = attempt([&] {
    return members_known_to(members.survey.leader, members.survey, members.fleet,
                            options.restore.choices.without);
  });
  return known && !known->has_quorum;
}

/// In its last step the cluster is in use again, so a new restore would lose what was written
/// since. One from a member loses nothing.
bool continues_last_step(const ClusterRecovery& recovery, const ClusterRestoreOptions& options,
                         const Members& members) {
  constexpr const char* kAgain =
      "to restore it again and lose what was written since, add --discard-writes";
  if (options.restore.choices.discard_writes || surviving_control_planes(members.survey).empty())
    return false;
  const bool has_machines = can_continue(recovery, members.survey);
  if (options.from_member) return has_machines && !has_lost_quorum(options, members);
  const auto restored = recovery.backup + " is already restored";
  if (!has_machines)
    throw Error(restored + ", and one of its control planes has been lost since",
                "`" + members.file.command("doctor") + "` names the next step; " + kAgain,
                Exit::preflight);
  members.fleet.warn(members.survey.leader,
                     restored + ", so etcd's data stays as it is now; " + kAgain);
  return true;
}

/// Another backup, or the loss of a machine before the last step, begins a new restore.
std::optional<ClusterRecovery> recovery_to_continue(const ClusterRestoreOptions& options,
                                                    const Members& members) {
  auto recovery = last_recovery(members.survey);
  if (!recovery || recovery->stage >= Stage::done || !asks_for(*recovery, options))
    return std::nullopt;
  const bool continues = recovery->stage == Stage::join
                             ? continues_last_step(*recovery, options, members)
                             : can_continue(*recovery, members.survey);
  return continues ? recovery : std::nullopt;
}

/// The restored data would bring back the original's endpoint and nodes, and start its workloads.
void refuse_over_rehearsal(const ClusterRestoreOptions& options, const Members& members) {
  const auto last = last_recovery(members.survey);
  if (last && last->rehearsal != Rehearsal::none &&
      options.restore.choices.rehearsal == Rehearsal::none)
    throw Error("these machines run a rehearsal",
                "first remove that copy: " + members.file.command("reset"), Exit::preflight);
}

}  // namespace

std::optional<ApprovedRecovery> restore_machines(const ClusterRestoreOptions& options,
                                                 Executor& executor, Members& members) {
  if (const auto fault = unreadable_recovery_fault(members.survey))
    throw Error(fault->what, fault->remedy, Exit::preflight);
  refuse_over_rehearsal(options, members);
  const RecoveryChoices choices{options.restore.choices.keep_tokens, options.apply.choices.prune};
  if (options.restore.undo) {
    const auto recovery = undoable_recovery(options, members);
    run_recovery(plan_recovery_undo(members.file, members.survey, recovery, choices), recovery,
                 executor, members);
    return std::nullopt;
  }
  const auto recovery = recovery_to_continue(options, members);
  if (!recovery) return begin_cluster_recovery(options, executor, members);
  const auto plan = plan_recovery_run(members.file, members.survey, *recovery, choices);
  if (!run_recovery(plan, *recovery, executor, members)) return std::nullopt;
  return ApprovedRecovery{*recovery};
}

}  // namespace kcluster
