#pragma once
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "machines/executor/stages.h"
#include "workflow/confirm.h"

namespace kcluster {

/// The flags that every changing command with -f has.
struct RunChoices {
  std::vector<std::string> skip_hooks;
  bool allow_downgrade = false;  ///< go on although a machine has a newer kcluster
  bool is_verbose = false;       ///< say at the end how long the checks have taken
};

/// All that a command with -f has to bring.
struct FleetCommand {
  /// Pure. It is called again after a stage that plans again.
  std::function<FleetPlan(const Survey&)> plan;
  ClosingPlan closing;
  /// Before each planning: adds to the survey what the planner needs. It changes nothing.
  std::function<void()> survey = [] {};
  /// Adds the first plan to the report, also an empty one, and may change its question. By default
  /// a plan with stages is shown as a table.
  std::function<void(FleetPlan&)> show = {};
  std::optional<Error> declined = {};   ///< is thrown in place of the usual error, after a "no"
  std::function<void()> begin = [] {};  ///< once the first plan is approved
  std::function<void(const std::string& name)> checkpoint = {};  ///< as in FleetStage
  /// The command reports the end itself, and a failure does not throw.
  bool has_own_ending = false;
  /// For one step without a question, whose own output is all that the command prints.
  bool hides_plan = false;
};

struct FleetRun {
  FleetPlan plan;  ///< the first
  RunOutcome outcome = RunOutcome::complete;
};

/// Carries out the plans of one command with -f. It owns the lock, the dry run, the question, the
/// order of the steps, drains, hooks, and the run's entry in the machines' history.
class Executor {
 public:
  /// `approve` shows the report so far; with an empty question it does not ask.
  Executor(const MachinesFile& file, Fleet& fleet, Runner& runner, Approve approve,
           RunChoices choices);

  /// Runs the work with all machines locked, and records how it has ended. A dry run does neither.
  void locked(const std::function<void()>& work);

  /// The machines' facts. Throws Error (exit preflight) if one has a newer kcluster.
  Survey gather();
  /// The same, with a leader.
  Members members();

  /// Plans, checks, asks and executes until nothing is left, then reports. A dry run only shows the
  /// plan. Throws Error if a step has stopped the run, or its closing plan is not empty.
  FleetRun run(const FleetCommand& command, Members& members);

  /// The closing plan of a run that has performed something, and in which no step has failed. A
  /// command of several parts calls it itself, and throws the error after its results.
  std::optional<Error> confirm(const PlansAgain& closing, Members& members);

  /// The next plan with any action begins with this stage, which is essential if that plan drains.
  void begin_plan_with(FleetStage stage) { opening_ = std::move(stage); }
  /// Every plan from now on ends with this stage.
  void close_plans_with(FleetStage stage) { closing_ = std::move(stage); }

  /// Adds the default table of a plan to the report.
  void report_plan(const FleetPlan& plan);
  /// For a failure that the command reports only after its results.
  void note_failure(const std::string& what) { failure_ = what; }

  /// Adds a line to the run's entry in the history, which a run without steps gets only then.
  void note_change(const std::string& text);
  /// The whole entry of a command that takes no lock.
  void record_unlocked(const std::vector<std::string>& changes);

  Fleet& fleet() { return fleet_; }
  Runner& runner() { return runner_; }

 private:
  void refuse_newer_kcluster(const Survey& survey) const;
  /// Adds the hooks and what an interrupted run has left. If the plan has a question, and in a dry
  /// run, adds its impact, and throws Error (exit preflight) for all that cannot succeed.
  void prepare(FleetPlan& plan, Members& members);
  void refuse_what_would_fail(const FleetPlan& plan, Members& members);
  /// Shows the report, which has the plan, and asks the plan's question. False in a dry run.
  bool approve(const FleetPlan& plan, const std::optional<Error>& declined);
  bool show_and_approve(const FleetCommand& command, FleetPlan& plan);
  /// Shows what the earlier plans did not have, and asks if that is disruptive.
  void approve_changes(const FleetPlan& plan);
  RunOutcome execute(const FleetPlan& plan, const FleetCommand& command, Members& members);
  void report_end(const std::string& summary, const Members& members);
  void require_nothing_due(const ClosingPlan& closing, Members& members);
  void tell_time_of_checks();
  void note_performed(const Survey& survey, std::size_t first);
  void record();
  void end_record(bool failed);

  const MachinesFile& file_;
  Fleet& fleet_;
  Runner& runner_;
  Approve approve_;
  RunChoices choices_;
  std::set<std::pair<std::string, std::string>> shown_;  ///< machine and action
  HistoryEntry entry_;
  bool is_locked_ = false, recorded_ = false;
  std::string failure_;
  std::optional<Result> kubeconfig_;
  std::optional<FleetStage> opening_, closing_;
  CheckTimer step_checks_, closing_checks_;
};

}  // namespace kcluster
