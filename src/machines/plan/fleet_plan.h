#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "machines/plan/action.h"
#include "plan/drain.h"
#include "plan/machines/survey.h"

namespace kcluster {

using FleetLane = std::vector<MachineAction>;

/// Lanes run side by side, the actions of a lane in order. By default a lane waits only for earlier
/// work on its own machines and on the leader, and a worker's failure ends only its own actions.
struct FleetStage {
  std::vector<FleetLane> lanes;
  bool disruptive = false;  ///< as `essential`, and the cluster must be healthy afterwards
  bool after_all = false;   ///< it waits for all earlier stages, and its failure ends no other
  bool closing = false;     ///< it also waits until the new nodes are ready
  bool essential = false;   ///< it runs alone, and any failure ends the run
  /// Afterwards the command surveys and plans again; the later stages only say what is to come.
  bool plans_again = false;
  bool refreshes_kubeconfig = false;  ///< the user's, afterwards
  std::string checkpoint = {};        ///< the command writes it down before the stage begins
  /// It may replace the pods of kube-proxy and CoreDNS, and the executor waits for the new ones.
  bool rolls_out_addons = false;
  bool removes_members = false;  ///< of etcd, or Nodes; earlier checks cannot foresee the result

  bool runs_alone() const { return disruptive || essential; }
};

/// The nodes that a plan adds. The executor waits for them before the closing stages.
struct Newcomers {
  std::vector<std::string> awaited;  ///< until they are ready
  bool need_leader = false;          ///< they cannot become ready if an action of the leader fails
  bool get_dns = false;              ///< a pod of CoreDNS moves there if all are on one node
};

/// What a command with -f does. Its planner is a pure function of the file and a survey, and
/// machines/executor carries it out.
struct FleetPlan {
  using LaneRule = std::function<FleetLane(const SeenMachine&)>;

  std::vector<FleetStage> stages;
  std::vector<std::string> unlisted;  ///< nodes that are not in the file, and stay
  bool force = false;                 ///< drains also evict pods without a controller
  Newcomers newcomers = {};
  Duration timeout = std::chrono::minutes(5);  ///< for a drain, and again for the node's return
  std::string question = {};                   ///< "": the command asks nothing
  std::string summary = {};                    ///< its last words
  /// Shown with the actions: what becomes of a machine that has none.
  std::vector<std::pair<std::string, std::string>> remarks = {};
  Duration workload_timeout = DrainPlan().workload_limit;
  std::vector<std::string> unmanaged = {};  ///< workers that are left to their owner by a label
  std::vector<Finding> impact = {};         ///< who will notice the drains; the executor adds it
  bool checks_updates = false;              ///< also those that an interrupted run has installed

  std::vector<MachineAction> actions() const;
  DrainPlan drain_of(const std::string& node) const;
  /// Leaves out empty lanes, and a stage that is then empty.
  void add(FleetStage stage);
  /// The same with one stage for each control plane's lane and for each batch of workers' lanes.
  /// Nodes whose maintenance was interrupted come first in their role.
  void add_rolling(FleetStage stage, const Survey& survey, const std::string& batch);
  /// add(), with the rule's lane for each machine that was reached.
  void add_for_each(FleetStage stage, const Survey& survey, const LaneRule& rule);
  /// add_rolling() of a disruptive stage, with the rule's lane for each member of the cluster.
  void add_for_members(const Survey& survey, const std::string& batch, const LaneRule& rule);
};

/// At least 1. Throws Error (exit usage) for an invalid --batch.
std::size_t batch_size(const std::string& batch, std::size_t workers);

/// The dry run of its command comes before the question.
template <std::derived_from<RunsCommand> Action>
MachineAction checked_by_dry_run(const std::string& machine, const std::string& summary,
                                 const Action& action) {
  return {.machine = machine,
          .summary = summary,
          .work = action,
          .check = node_command::dry_run(action.command)};
}

FleetStage step_alone(MachineAction action, bool plans_again = false);

/// The leader first.
std::vector<const SeenMachine*> reached_machines(const Survey& survey);

/// Throws Error if the node is not in the file.
void require_listed(const std::string& node, const MachinesFile& file);

}  // namespace kcluster
