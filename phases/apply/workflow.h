#pragma once
#include <functional>
#include <optional>
#include <string>

#include "machines/executor/executor.h"
#include "phases/apply/review.h"
#include "plan/machines/survey.h"
#include "workflow/runner.h"

namespace kcluster {

struct ApplyRequest {
  ApplyChoices choices;
  std::string kubeconfig;  ///< to add the cluster to; empty: the one that kubectl uses
  bool skip_check = false;
  PodNetwork network;
  /// nullopt for a restore, whose data has them already.
  std::optional<std::vector<ListedAddon>> addons = {};
  Ports* tools = nullptr;      ///< with `addons`: they run helm, also in a dry run
  bool diff = false;           ///< the plan shows fields and file contents
  bool lists_warnings = true;  ///< in its closing text; false: the progress has shown them
  std::optional<ReviewChoices> review = {};  ///< nullopt for a restore, which has its own plan
  bool saves_kubeconfig = true;
};

struct ApplyHooks {
  /// Closes the progress display, before the next plan is shown.
  std::function<void()> round_ended;
  /// After a restore: whether its plan has shown all of this one, so that nobody is asked again.
  std::function<bool(const Survey&, const FleetPlan&)> was_agreed = {};
};

/// Reads what the file refers to, except for add-ons and backups. Throws Error for what is wrong on
/// the machine that runs `apply`, before any other is asked.
void read_local_files(ApplyRequest& options, MachinesFile& file, const Ports& ports);

/// Checks the machines, reports the plan, carries it out, saves the kubeconfig and checks the
/// cluster. Workers that respond late get a second round. It ends by planning again. Returns the
/// failure of either check, to be thrown once the results are shown.
std::optional<Error> plan_and_apply(const ApplyRequest& request, const ApplyHooks& hooks,
                                    MachinesFile& file, Executor& executor);

/// The settings that the plan changes.
Result planned_settings(const Survey& survey);

/// The machines that have failed, for -o json.
Result failures_result(const Fleet& fleet);

}  // namespace kcluster
