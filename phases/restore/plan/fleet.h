#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// What a restore leaves for the `apply` after it.
namespace kcluster {

/// Deletes the admission policy of a rehearsal.
struct ReleaseWorkloads {
  void run(ActionRun& run) const;
};

struct ResumeWebhooks {
  void run(ActionRun& run) const;
};

}  // namespace kcluster
