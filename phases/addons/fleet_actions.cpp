#include <algorithm>
#include "machines/executor/action_run.h"
#include "phases/addons/plan/fleet.h"
#include "phases/addons/prune.h"
#include "phases/addons/run.h"

namespace kcluster {

void ChangeAddon::run(ActionRun& run) const {
  const auto& plan = run.survey.addon_plan;
  const auto& change = plan.changes.at(step);
  auto& here = run.members.here;
  const bool is_listed =
      std::ranges::count(run.file.setup.addons, change.name, &AddonSpec::name) > 0;
  for (const auto& warning : change.kind == AddonChange::Kind::apply
                                 ? apply_addon(change, run.file, run.survey, run.remote(), here)
                                 : prune_addon(change, is_listed, plan, run.remote(), here.clock))
    run.warn(warning);
}

}  // namespace kcluster
