#include "phases/recovery/restore_forecast.h"

#include <catch2/catch.hpp>

#include "phases/backup/plan/fleet.h"
#include "phases/join/plan/fleet.h"
#include "phases/upgrade/plan/fleet.h"

namespace kcluster {

TEST_CASE("after a restore, the user is asked again about whatever disrupts and was not shown") {
  const auto plan_of = [](const MachineAction& action) {
    FleetPlan plan;
    plan.stages.emplace_back().lanes.emplace_back().push_back(action);
    return plan;
  };
  const MachineAction upgrade{"c0", "upgrade", UpgradeControlPlane(), "etcd, control plane"};
  const MachineAction timer{"c0", "schedule backups", ScheduleBackups()};
  Survey found;
  found.machines.emplace_back().spec.name = "c0";
  const RestoreForecast nothing, upgrading{{}, plan_of(upgrade), {}};

  CHECK(nothing.covers(found, plan_of({"w0", "join as a worker", JoinCluster()})));
  CHECK_FALSE(nothing.covers(found, plan_of(upgrade)));
  CHECK(upgrading.covers(found, plan_of(upgrade)));
  CHECK_FALSE(upgrading.covers(found, plan_of({"c1", "upgrade", UpgradeControlPlane(), "etcd"})));

  CHECK(nothing.covers(found, plan_of(timer)));
  found.machines.front().retention_changes = true;
  CHECK_FALSE(nothing.covers(found, plan_of(timer)));

  found.settings.push_back({{"key", "kubelet.maxPods"}, {"from", 250}, {"to", 110}});
  CHECK_FALSE(upgrading.covers(found, plan_of(upgrade)));
}

}  // namespace kcluster
