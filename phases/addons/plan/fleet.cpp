#include "phases/addons/plan/fleet.h"

#include <algorithm>

#include "phases/volumes/plan/fleet.h"

namespace kcluster {

void add_addons(const Survey& survey, FleetPlan& plan) {
  if (!survey.addons) return;
  FleetLane lane;
  for (const auto& change : survey.addon_plan.changes)
    lane.push_back({survey.leader, change.summary, ChangeAddon{lane.size()}});
  std::ranges::move(plan_volume_policies(survey), std::back_inserter(lane));
  plan.add({.lanes = {lane}, .after_all = true});
}

}  // namespace kcluster
