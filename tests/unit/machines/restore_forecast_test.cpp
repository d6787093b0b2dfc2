#include "machines/commands/restore/restore_forecast.h"

#include <catch2/catch.hpp>

namespace kcluster {

TEST_CASE("after a restore, the user is asked again about whatever disrupts and was not shown") {
  using Kind = MachineAction::Kind;
  const auto plan_of = [](const MachineAction& action) {
    FleetPlan plan;
    plan.stages.emplace_back().lanes.emplace_back().push_back(action);
    return plan;
  };
  const MachineAction upgrade{Kind::upgrade, "c0", "upgrade", "etcd, control plane"};
  const MachineAction timer{Kind::backup_timer, "c0", "schedule backups"};
  Survey found;
  found.machines.emplace_back().spec.name = "c0";
  const RestoreForecast nothing, upgrading{{}, plan_of(upgrade), {}};

  CHECK(nothing.covers(found, plan_of({Kind::join, "w0", "join as a worker"})));
  CHECK_FALSE(nothing.covers(found, plan_of(upgrade)));
  CHECK(upgrading.covers(found, plan_of(upgrade)));
  CHECK_FALSE(upgrading.covers(found, plan_of({Kind::upgrade, "c1", "upgrade", "etcd"})));

  CHECK(nothing.covers(found, plan_of(timer)));
  found.machines.front().retention_changes = true;
  CHECK_FALSE(nothing.covers(found, plan_of(timer)));

  found.settings.push_back({{"key", "kubelet.maxPods"}, {"from", 250}, {"to", 110}});
  CHECK_FALSE(upgrading.covers(found, plan_of(upgrade)));
}

}  // namespace kcluster
