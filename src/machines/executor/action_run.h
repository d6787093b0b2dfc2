#pragma once
#include <string>

#include "machines/executor/maintenance.h"
#include "machines/executor/members.h"

namespace kcluster {

/// What an action may use while it runs. Actions of different lanes run side by side.
struct ActionRun {
  const MachineAction& action;
  const FleetPlan& plan;
  Members& members;
  Maintenance& maintenance;
  bool hooks_follow = false;  ///< the machine's afterReady hooks are next
  Json output = {};           ///< for the planner's next round, in Survey::performed
  Json before = {};           ///< what `run` has seen at first, for `missing` to compare
  bool has_changed = true;    ///< false: it was only a preparation, or it has warned and given up
  const MachinesFile& file = members.file;
  const Survey& survey = members.survey;

  const SeenMachine& machine() const { return survey.machine(action.machine); }
  Remote& remote() const { return members.fleet.at(action.machine); }
  /// The machine with the facts that it has now.
  SeenMachine machine_now() const { return {machine().spec, remote().facts()}; }
  /// As the cluster has it now; null if there is none.
  Json node() const { return maintenance.node(action.machine); }
  /// Runs the command on the action's machine, so that it outlives the connection.
  Json step(const NodeCommand& command) const { return remote().step(action.summary, command); }
  void warn(const std::string& text) const { members.fleet.warn(action.machine, text); }
};

}  // namespace kcluster
