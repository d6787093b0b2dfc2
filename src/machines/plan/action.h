#pragma once
#include <any>
#include <chrono>
#include <concepts>
#include <optional>
#include <set>
#include <string>

#include "plan/machines/node_commands.h"

namespace kcluster {

/// What an action may use while it runs (machines/executor/action_run.h). Planners never see it.
struct ActionRun;

/// What an action has not achieved yet, as a sentence about its machine. nullopt: it has worked.
using NotYet = std::optional<std::string>;

inline NotYet unless(bool has_worked, std::string what) {
  return has_worked ? NotYet() : std::move(what);
}

/// `missing` looks at what runs, and changes nothing. The executor calls it after `run`, until it
/// has nothing more to say.
template <class Action>
concept HasCheck = requires(const Action& action, ActionRun& run) {
  { action.missing(run) } -> std::same_as<NotYet>;
};

/// The exception, for an action whose effect shows nowhere. It has to give its reason.
template <class Action>
concept ExplainsMissingCheck = requires { std::string(Action::kUncheckedBecause); };

/// What an action does: any small type with its data, a member `run(ActionRun&) const`, and a
/// check.
class Work {
 public:
  template <class Action>
    requires(HasCheck<Action> || ExplainsMissingCheck<Action>)
  Work(Action action)  // NOLINT(google-explicit-constructor): plans list actions by their types
      : action_(std::move(action)),
        run_([](const std::any& own, ActionRun& run) {
          std::any_cast<const Action&>(own).run(run);
        }),
        missing_(missing_of<Action>) {}

  /// nullptr: it is of another type.
  template <class Action>
  const Action* as() const {
    return std::any_cast<Action>(&action_);
  }
  bool has_type_of(const Work& other) const { return action_.type() == other.action_.type(); }
  void perform(ActionRun& run) const { run_(action_, run); }
  NotYet missing(ActionRun& run) const { return missing_(action_, run); }

 private:
  template <class Action>
  static NotYet missing_of(const std::any& own, ActionRun& run) {
    if constexpr (HasCheck<Action>) return std::any_cast<const Action&>(own).missing(run);
    return std::nullopt;
  }

  std::any action_;
  void (*run_)(const std::any&, ActionRun&);
  NotYet (*missing_)(const std::any&, ActionRun&);
};

/// The base of an action that is one kcluster command on the machine. It lacks only the check.
struct RunsCommand {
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
  /// If set, the warnings of `check` are shown before the question, but for these subjects, which
  /// earlier actions put right.
  std::optional<std::set<std::string>> warns_except = {};
  /// The executor drains the node before, and uncordons it once it is ready again.
  bool drains = false;
  /// Nothing on the node protects etcd's quorum or takes the cluster lock, so the executor does.
  bool stops_machine = false;
  /// With `drains`: the node stays cordoned, because its machine reboots after the run.
  bool stays_drained = false;
  bool adds_node = false;     ///< the machine's beforeJoin hooks come first
  bool removes_node = false;  ///< the work evicts its pods, and nobody waits for its health
  bool is_optional = false;   ///< no other action needs it, so its failure stops no other
  /// In a closing stage: it is tried even if an earlier action of its machine has failed.
  bool is_cleanup = false;
  std::string failure_hint = {};  ///< is added to the remedy
  std::string version = {};       ///< of Kubernetes, for the hooks around it; "": the file's
  /// How long its effect may take to show, once it has run.
  Duration patience = std::chrono::minutes(2);
};

}  // namespace kcluster
