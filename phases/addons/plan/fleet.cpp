#include "phases/addons/plan/fleet.h"

#include <algorithm>

namespace kcluster {

void add_addons(const Survey& survey, FleetPlan& plan) {
  if (!survey.addons) return;
  FleetLane lane;
  for (const auto& change : survey.addon_plan.changes)
    lane.push_back({survey.leader, change.summary, ChangeAddon{lane.size()}});
  plan.add({.lanes = {lane}, .after_all = true});
}

}  // namespace kcluster
