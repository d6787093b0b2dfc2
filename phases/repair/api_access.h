#pragma once
#include "machines/executor/executor.h"

namespace kcluster {

/// Before the cluster is surveyed: if a stopped service keeps the leader from the API, it shows the
/// control planes' repairs, asks, carries them out, and updates their facts in the survey. Returns
/// that plan, which has no stages otherwise. A dry run throws Error after showing it.
FleetPlan repair_api_access(const MachinesFile& file, Executor& executor, Survey& survey);

}  // namespace kcluster
