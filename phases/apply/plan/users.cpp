#include "phases/apply/plan/users.h"

namespace kcluster {

void add_access_changes(const Survey& survey, FleetPlan& plan) {
  FleetLane lane;
  for (const auto& change : survey.access_changes)
    lane.push_back(
        {.machine = survey.leader, .summary = change, .work = SetUsers(), .is_optional = true});
  plan.add({.lanes = {lane}});
}

}  // namespace kcluster
