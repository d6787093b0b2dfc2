#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"
#include "plan/machines/few_names.h"

/// What a restore leaves for the `apply` after it.
namespace kcluster {

/// Deletes the admission policy of a rehearsal.
struct ReleaseWorkloads {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct ResumeWebhooks {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// For a closing stage: no webhook stays suspended just because another step has failed.
inline MachineAction resumption_of(const std::vector<std::string>& configurations,
                                   const Survey& survey) {
  return {.machine = survey.leader,
          .summary = "resume the webhooks of " + few_names(configurations),
          .work = ResumeWebhooks(),
          .is_cleanup = true};
}

}  // namespace kcluster
