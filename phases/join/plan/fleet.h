#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// How `apply` adds nodes to a cluster.
namespace kcluster {

struct JoinCluster {
  bool shares_keys = false;  ///< the run's invitation has to serve control planes too
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// The joins of all machines that are in no cluster, and the wait for their Nodes.
void add_joins(const MachinesFile& file, const Survey& survey, FleetPlan& plan);

}  // namespace kcluster
