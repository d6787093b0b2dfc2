#include "phases/setup/plan/sources.h"

namespace kcluster {

void add_source_repairs(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  if (!file.install_packages || file.is_offline()) return;
  plan.add_for_each({}, survey, [](const SeenMachine& each) {
    FleetLane lane;
    if (each.is_member() && !each.facts->due_sources.empty())
      lane.push_back({.machine = each.spec.name,
                      .summary = "repair apt's sources after the upgrade of its system",
                      .work = RepairSources(),
                      .is_optional = true});
    return lane;
  });
}

}  // namespace kcluster
