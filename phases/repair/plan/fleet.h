#pragma once
#include <optional>
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// What `apply` does about a service that is stopped, disabled or has lost its program, and about
/// a kubelet's expired certificate. The packages haproxy and keepalived come with the set-up.
namespace kcluster {

struct RepairService {
  ServiceFault fault;
  bool starts = false;                      ///< false: it runs, or a later action starts it
  std::optional<NodeCommand> install = {};  ///< writes its unit again, enables and starts it
  std::string kubelet_version = {};         ///< of the package to reinstall; "": none
  void run(ActionRun& run) const;
  std::optional<std::string> missing(ActionRun& run) const;
};

/// The cluster signs a certificate for just this node. A bootstrap token would let a worker that
/// only claims to need one register under any name.
struct RenewKubeletCertificate {
  void run(ActionRun& run) const;
  std::optional<std::string> missing(ActionRun& run) const;
};

/// Nothing for a healthy machine, for one that is in no cluster, and while an unfinished command
/// has stopped its services.
FleetLane plan_repairs(const SeenMachine& machine, const MachinesFile& file, const Survey& survey);
void add_repairs(const MachinesFile& file, const Survey& survey, FleetPlan& plan);

/// The missing programs that `apply` cannot install.
std::vector<Finding> repair_faults(const MachinesFile& file, const Survey& survey);

/// Whether `apply` would repair that fault of the machine.
bool is_repairable(const ServiceFault& fault, const SeenMachine& machine, const MachinesFile& file);

/// The repairs without which the cluster cannot be surveyed; no stages if there are none. The
/// survey needs to have only the machines' facts. `api_is_ready` is about the leader's own server.
FleetPlan plan_api_repairs(const MachinesFile& file, const Survey& survey, bool api_is_ready);

}  // namespace kcluster
