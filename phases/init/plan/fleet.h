#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// How `apply` creates a cluster.
namespace kcluster {

struct CreateCas {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// From the leader.
struct ReceiveCas {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct InitControlPlane {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct RemoveEtcdMember : RunsCommand {
  std::string member;
  NotYet missing(ActionRun& run) const;
};

/// The first control plane, and those that start together with it. Nothing for a cluster that has
/// them all.
void add_cluster_creation(const MachinesFile& file, const Survey& survey, FleetPlan& plan);

}  // namespace kcluster
