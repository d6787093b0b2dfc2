#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "plan/machines/survey.h"
#include "plan/restore/plan.h"

namespace kcluster {

inline constexpr const char* kRecoveryJournal = "/var/lib/kcluster/etcd-restore/recovery.json";

/// A name that only /etc/hosts resolves.
struct HostsEntry {
  std::string name, address;
  std::string lost_address;  ///< of the archived control plane, if the name stood for that
};

/// A restore of a file's machines. Every control plane that takes part keeps a copy, so that the
/// same command goes on from any machine, and needs neither the backup nor its key again.
struct ClusterRecovery {
  /// In their order. Each is written down before it begins.
  enum class Stage {
    stop,
    build,
    start,
    nodes,
    join,
    done,
    undo_stop,
    undo_build,
    undo_start,
    undo_nodes
  };

  std::string asked;   ///< the backup or location, as the user named it
  std::string backup;  ///< what that turned out to be
  RestoreSpec spec;
  std::vector<std::string> machines;  ///< that get the data
  std::vector<std::string> left_out;  ///< etcd's members that are no part of the new cluster
  bool onto_new_machine = false;      ///< no control plane is left: these start from the archive
  bool undoable = false;              ///< the machines would have a quorum with their old data
  Stage stage = Stage::stop;
  bool suspends_webhooks = false;  ///< machines were lost, and with them perhaps the webhooks' pods
  Rehearsal rehearsal = Rehearsal::none;
  std::int64_t began = 0;          ///< Unix time, not counting the wait for the user's answer
  std::string archived_node = {};  ///< whose labels and taints a new machine inherits; "": nobody's
  HostsEntry endpoint_host = {};   ///< empty: the archived node had no such line

  /// While it is, other commands that change the cluster are refused.
  bool is_restoring() const { return stage != Stage::join && stage != Stage::done; }
  bool is_undoing() const { return stage > Stage::done; }
  bool restores(const std::string& machine) const;
};

/// As the journal has it, and the reverse.
std::string recovery_stage_name(ClusterRecovery::Stage stage);
ClusterRecovery::Stage recovery_stage_named(const std::string& name);

std::string recovery_text(const ClusterRecovery& recovery);

/// Whether that text is the journal of a rehearsal.
bool is_rehearsal(const std::string& journal);

/// None for Rehearsal::none.
std::vector<std::string> rehearsal_flags(Rehearsal rehearsal);

/// The file as it applies to a copy, which has no backups of its own, and whose endpoint is its
/// first control plane. So the file may keep the original's.
void adapt_to_rehearsal(Rehearsal rehearsal, MachinesFile& file);

/// The newest that any control plane knows, as far as it has got.
std::optional<ClusterRecovery> last_recovery(const Survey& survey);

/// A journal that is damaged, or of a newer kcluster. It may stand for an unfinished restore.
std::optional<Finding> unreadable_recovery_fault(const Survey& survey);

/// That, or the fault that names the command which finishes it; nullopt unless one is restoring.
std::optional<Finding> open_recovery_fault(const MachinesFile& file, const Survey& survey);

/// Throws Error (exit preflight) with that fault.
void refuse_open_recovery(const MachinesFile& file, const Survey& survey);

/// The control planes that still have a cluster, the leader first.
std::vector<std::string> surviving_control_planes(const Survey& survey);

/// Who takes part, without the backup's fields. `members`: etcd's, now and in the backup.
/// `previous`: how many it has now.
ClusterRecovery plan_recovery(const Survey& survey, const std::set<std::string>& members,
                              std::size_t previous);

/// Whether the restore deletes that Node of the backup: its machine will join again, or it is a
/// control plane that is not in the file; with `prune`, any node that is not.
bool is_lost_node(const std::string& name, const Json& node, const ClusterRecovery& recovery,
                  const Survey& survey, bool prune);

/// If no machine has a cluster although the file has off-site backups: how to get one.
std::optional<Finding> blank_machines_fault(const MachinesFile& file, const Survey& survey);

/// Whether all machines that it restores are still there as they were.
bool can_continue(const ClusterRecovery& recovery, const Survey& survey);

/// What the cluster has lost, with the one command that brings it back; nullopt: nothing that the
/// machines show. `has_quorum`: as a surviving control plane sees etcd. `backup_is_newer`: than the
/// data of every member that is left.
std::optional<Finding> diagnose_loss(const MachinesFile& file, const Survey& survey,
                                     const std::vector<std::string>& unresponsive_members,
                                     bool has_quorum, bool backup_is_newer = false);

}  // namespace kcluster
