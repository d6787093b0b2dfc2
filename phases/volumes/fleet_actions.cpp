#include <algorithm>

#include "kubernetes/local_path.h"
#include "kubernetes/services.h"
#include "machines/executor/action_run.h"
#include "phases/volumes/plan/fleet.h"
#include "workloads/volume_policy.h"

namespace kcluster {
namespace {

/// One whose claim has gone since the plan stays as it is, and so does one that a user has changed.
bool needs_switch(const Json& volume, const VolumePlan& plan) {
  // The class that the plan has judged by may be replaced by now. Any volume is younger than this.
  const auto seen = local_volume(volume, {local_path::keep_default, true, Time::min()});
  return seen.follows_key && seen.is_bound && seen.retains != plan.keeps;
}

}  // namespace

NotYet SetVolumeTimer::missing(ActionRun& run) const {
  const bool is_there = std::ranges::count(run.remote().facts().timers, expire_volumes_timer) > 0;
  return unless(is_there == is_wanted,
                std::string(expire_volumes_timer) + (is_there ? " is still there" : " is missing"));
}

void SetVolumePolicies::run(ActionRun& run) const {
  const auto& plan = run.survey.volume_plan;
  Client api(run.remote().api());
  for (const auto& [name, claim] : plan.switched)
    if (const auto path = kVolumesPath + ("/" + name); api.get(path))
      api.change(path, [&](Json& live) {
        if (needs_switch(live, plan))
          set_reclaim_policy(live, plan.keeps == true ? kRetain : kDelete);
      });
}

NotYet SetVolumePolicies::missing(ActionRun& run) const {
  const auto& plan = run.survey.volume_plan;
  const Client api(run.remote().api());
  for (const auto& [name, claim] : plan.switched)
    if (needs_switch(api.get(kVolumesPath + ("/" + name)).value_or(Json()), plan))
      return "the volume of " + claim + " still has its old reclaim policy";
  return std::nullopt;
}

}  // namespace kcluster
