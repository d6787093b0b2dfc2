#pragma once
#include <string>
#include <vector>

#include "plan/machines/plan.h"

/// The planners of `certs` and `encryption` with -f. How many steps a change needs, only the nodes
/// can tell, so most of them plan again from what the run has performed.
namespace kcluster {

/// `arguments` are the names and flags of `certs renew`.
FleetPlan plan_renewal(const MachinesFile& file, const Survey& survey,
                       const std::vector<std::string>& arguments);

FleetPlan plan_certificate_recovery(const MachinesFile& file, const Survey& survey);

/// Through all stages, to the end of the rotation or of its rollback. The survey has the rotation.
FleetPlan plan_ca_rotation(const MachinesFile& file, const Survey& survey,
                           const RotationChoices& choices);

/// `change` is enable, rotate or disable. `provider` may be empty.
FleetPlan plan_encryption(const MachinesFile& file, const Survey& survey, const std::string& change,
                          const std::string& provider);

/// Throws Error if the node is not in the file.
void require_listed(const std::string& node, const MachinesFile& file);

bool has_backup_timer(const SeenMachine& machine);

}  // namespace kcluster
