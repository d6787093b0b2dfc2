#include <algorithm>
#include "kube/resource.h"
#include "machines/executor/action_run.h"
#include "phases/addons/plan/fleet.h"
#include "phases/addons/prune.h"
#include "phases/addons/records.h"
#include "phases/addons/run.h"

namespace kcluster {

void ChangeAddon::run(ActionRun& run) const {
  const auto& plan = run.survey.addon_plan;
  const auto& change = plan.changes.at(step);
  auto& here = run.members.here;
  const bool is_listed =
      std::ranges::count(run.file.setup.addons, change.name, &AddonSpec::name) > 0;
  const auto warnings = change.kind == AddonChange::Kind::apply
                            ? apply_addon(change, run.file, run.survey, run.remote(), here)
                            : prune_addon(change, is_listed, plan, run.remote(), here.clock);
  for (const auto& warning : warnings) run.warn(warning);
  run.output = warnings;
}

/// An add-on's record only gets its digest once the add-on is ready.
NotYet ChangeAddon::missing(ActionRun& run) const {
  const auto& change = run.survey.addon_plan.changes.at(step);
  AddonCluster cluster(run.remote(), run.members.here.clock, {});
  if (change.kind == AddonChange::Kind::apply)
    return unless(!read_addon_records(cluster)[change.name].digest.empty(),
                  "the cluster does not have the add-on as ready");
  if (!run.output.empty()) return std::nullopt;  // its warnings have named what stays
  for (const auto& each : change.objects)
    if (each.kind == ObjectChange::Kind::remove && !cluster.read(each.object).is_null())
      return object_title(each.object) + " still exists";
  return std::nullopt;
}

}  // namespace kcluster
