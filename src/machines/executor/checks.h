#pragma once
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "machines/executor/members.h"
#include "machines/plan/fleet_plan.h"

/// How the executor sees that an action has worked, and that a run has left nothing to do.
namespace kcluster {

/// The time during which at least one check has been running. Any thread may use it.
class CheckTimer {
 public:
  explicit CheckTimer(const Clock& clock) : clock_(clock) {}

  void measure(const std::function<void()>& check);
  Millis total() const;

 private:
  void stop();

  const Clock& clock_;
  mutable std::mutex mutex_;
  unsigned running_ = 0;
  Time since_;
  Time::duration total_{};
};

/// Waits until the action's `missing` has nothing more to say. Throws Error after its patience.
void await_effect(ActionRun& run);

/// For a failure whose cause the executor cannot know.
std::string doctor_remedy(const MachinesFile& file);

/// What a command would still have to do.
struct DueStep {
  std::string machine, summary;
  std::string reason = {};  ///< "": the executor says whether the run had done it
};

std::vector<DueStep> due_steps(const std::vector<MachineAction>& actions);

/// A run succeeds only if this finds nothing at its end.
struct PlansAgain {
  std::string_view otherwise;  ///< completes "the plan was carried out, but …"
  /// Changes nothing. The survey has new facts, the run's leader and what the run has performed;
  /// the function adds what else it needs. It throws Silence if it cannot tell yet.
  std::function<std::vector<DueStep>(Members& now)> due;
};

/// The exception, for work that no state of the machines makes due, and for the first part of a
/// command. It has to give its reason.
struct NoClosingPlan {
  explicit NoClosingPlan(std::string_view reason) : because(reason) {}
  std::string_view because;
};

/// It has no default, so that a command without one does not compile.
using ClosingPlan = std::variant<NoClosingPlan, PlansAgain>;

/// Whether something has failed on a machine that could be reached. A closing plan would only
/// repeat that.
bool has_failed_step(const Fleet& fleet);

/// Surveys and plans again, for a short while, until nothing is due and no node is left out of
/// service. The error names each step that is. `gather` returns new facts, and the survey of
/// `members` becomes the last one.
std::optional<Error> confirm_nothing_due(const PlansAgain& closing,
                                         const std::function<Survey()>& gather, Members& members);

}  // namespace kcluster
