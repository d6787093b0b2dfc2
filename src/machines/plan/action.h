#pragma once
#include <any>
#include <optional>
#include <set>
#include <string>

#include "plan/machines/node_commands.h"

namespace kcluster {

/// What an action may use while it runs (machines/executor/action_run.h). Planners never see it.
struct ActionRun;

/// What an action does: any small type with its data and a member `run(ActionRun&) const`.
class Work {
 public:
  template <class Action>
    requires requires(const Action& action, ActionRun& run) { action.run(run); }
  Work(Action action)  // NOLINT(google-explicit-constructor): plans list actions by their types
      : action_(std::move(action)), run_([](const std::any& own, ActionRun& run) {
          std::any_cast<const Action&>(own).run(run);
        }) {}

  /// nullptr: it is of another type.
  template <class Action>
  const Action* as() const {
    return std::any_cast<Action>(&action_);
  }
  bool has_type_of(const Work& other) const { return action_.type() == other.action_.type(); }
  void perform(ActionRun& run) const { run_(action_, run); }

 private:
  std::any action_;
  void (*run_)(const std::any&, ActionRun&);
};

/// One kcluster command on the machine.
struct RunCommand {
  NodeCommand command;
  void run(ActionRun& run) const;
};

/// A row of a plan. All but `work` tells the executor what to show, and what to do around it.
struct MachineAction {
  std::string machine, summary;
  Work work;
  std::string restarts = {};
  /// Changes nothing, and fails if the action would be refused. It runs in a dry run and before a
  /// question, so it must not depend on earlier steps.
  std::optional<NodeCommand> check = {};
  /// The subjects of those warnings of `check` that the user needs before the question. The action
  /// itself shows the others.
  std::set<std::string> early_warnings = {};
  /// The executor drains the node before, and uncordons it once it is ready again.
  bool drains = false;
  /// Nothing on the node protects etcd's quorum or takes the cluster lock, so the executor does.
  bool stops_machine = false;
  bool adds_node = false;     ///< the machine's beforeJoin hooks come first
  bool removes_node = false;  ///< the work evicts its pods, and nobody waits for its health
  bool is_optional = false;   ///< no other action needs it, so its failure stops no other
  /// In a closing stage: it is tried even if an earlier action of its machine has failed.
  bool is_cleanup = false;
  std::string failure_hint = {};  ///< is added to the remedy
  std::string version = {};       ///< of Kubernetes, for the hooks around it; "": the file's
};

}  // namespace kcluster
