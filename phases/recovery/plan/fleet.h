#pragma once
#include "machines/plan/fleet_plan.h"
#include "plan/machines/recovery.h"

/// The planners of `etcd restore -f`. A stage's checkpoint is the name of a ClusterRecovery::Stage.
namespace kcluster {

class FileBytes;

/// A machine that could not use the data says so now, while all are running.
struct ReceiveData {
  ClusterRecovery recovery;
  const FileBytes* backup = nullptr;  ///< several threads read it
  bool another_cluster = false;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// One step of the node's own restore. A machine that has finished its restore is left alone.
struct RunRestoreStep {
  enum class Step { stop, start, new_machine };

  ClusterRecovery recovery;
  Step step = Step::stop;
  NodeCommand command;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Of the backup, or while the restore is undone, etcd's previous data.
struct BuildData : RunsCommand {
  bool is_undoing = false;
  NotYet missing(ActionRun& run) const;
};

/// Its keepalived may start only later: it waits until every other control plane knows its address,
/// and the restored Nodes still name the old ones.
struct ShareVirtualIp : RunsCommand {
  NotYet missing(ActionRun& run) const;
};

/// Deletes the Nodes of machines that will join again, and of control planes that are not in the
/// file; with `prune`, of all that are not. The former keep their labels and taints.
struct RemoveLostNodes {
  ClusterRecovery recovery;
  bool prune = false;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Gives a machine that is not restored the line of /etc/hosts that resolves the endpoint, unless
/// it has one that does not lead to the lost machine.
struct ResolveEndpoint {
  HostsEntry entry;
  bool is_member = false;  ///< then it resolves the name in some way already
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Restarts a worker's kubelet, or gives it the cluster's new address, and waits for its Node.
struct ReconnectNode {
  ClusterRecovery recovery;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Waits for the Nodes of the restored control planes. Unless the restore is being undone, it then
/// recreates the surviving workers' pods whose address the data may give to others, and gives the
/// control planes that will join the files that the cluster's flags and volumes name.
struct CompleteRestore {
  ClusterRecovery recovery;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct RecoveryChoices {
  bool keep_tokens = false, prune = false;
};

/// From the stage that the recovery has reached, to where `apply` takes over.
FleetPlan plan_recovery_run(const MachinesFile& file, const Survey& survey,
                            const ClusterRecovery& recovery, RecoveryChoices choices);

/// The same with what comes before: the `preparation` of new machines, and their copies of the
/// data. `closing` is what `apply` is expected to do afterwards.
FleetPlan plan_new_recovery(const MachinesFile& file, const Survey& survey, const ReceiveData& data,
                            RecoveryChoices choices, FleetPlan preparation, FleetPlan closing);

inline constexpr const char* kRecoveryUndone = "undone";  ///< the last checkpoint of an undo

FleetPlan plan_recovery_undo(const MachinesFile& file, const Survey& survey,
                             const ClusterRecovery& recovery, RecoveryChoices choices);

}  // namespace kcluster
