#include "phases/volumes/plan/fleet.h"

#include <algorithm>

#include "kubernetes/services.h"
#include "plan/machines/few_names.h"

namespace kcluster {

FleetLane plan_volume_timer(const SeenMachine& machine, const Survey& survey) {
  const auto wanted = survey.volume_plan.keeps;
  if (!wanted || *wanted == (std::ranges::count(machine.facts->timers, expire_volumes_timer) > 0))
    return {};
  return {{.machine = machine.spec.name,
           .summary = *wanted ? "schedule the removal of local-path's deleted volumes"
                              : "remove the timer for local-path's deleted volumes",
           .work = SetVolumeTimer{{node_command::volume_timer(*wanted)}, *wanted},
           .is_optional = true}};
}

FleetLane plan_volume_policies(const Survey& survey) {
  const auto& plan = survey.volume_plan;
  if (plan.switched.empty()) return {};
  std::vector<std::string> claims;
  for (const auto& [volume, claim] : plan.switched) claims.push_back(claim);
  std::ranges::sort(claims);
  const std::string summary = plan.keeps == true
                                  ? "keep the volumes of these claims after a deletion: "
                                  : "erase the volumes of these claims at once after a deletion: ";
  return {{survey.leader, summary + few_names(claims), SetVolumePolicies()}};
}

}  // namespace kcluster
