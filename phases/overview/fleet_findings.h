#pragma once
#include <map>
#include <string>

#include "config/machines.h"
#include "diagnosis/health_finding.h"
#include "machines/executor/fleet.h"
#include "ports/ports.h"

namespace kcluster {

/// A control plane's as it is, and a worker's as remedy_of_worker() leaves it.
Remedy trusted_remedy(Remedy remedy, const MachineSpec& machine);

/// From what each machine's `status` has printed, by its name. A finding that several machines have
/// is there once, in the words of the machine that it is about. The problems come first.
HealthFindings merged_findings(const std::map<std::string, Json>& statuses,
                               const MachinesFile& file);

/// For the kubeconfig entries of that cluster on this computer.
HealthFindings findings_of_this_computer(const MachinesFile& file, Fleet& fleet,
                                         const Ports& ports);

/// "problem: WHAT; REMEDY" or "warning: …", with a newline.
std::string finding_line(const HealthFinding& finding, const MachinesFile& file);

/// Asks all machines, and makes each finding a warning of the plan that follows.
void warn_of_findings(const MachinesFile& file, Fleet& fleet);

}  // namespace kcluster
