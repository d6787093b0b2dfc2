#pragma once
#include <map>
#include <string>
#include <vector>

#include "config/machines.h"
#include "machines/fleet.h"
#include "plan/machines/plan.h"
#include "ports/ports.h"

/// Looks at a file's machines before anything changes. Each function throws Error (exit preflight)
/// with all that it found wrong.
namespace kcluster {

/// Who the machines are, and which of them leads.
Survey survey_machines(const MachinesFile& file, Fleet& fleet);

/// Adds their cluster, and checks that the file can be applied: preflight, versions, clocks, ports.
/// The survey must have its network. A file without a podSubnet gets that of its manifests.
void survey_cluster(MachinesFile& file, const ApplyChoices& choices, Fleet& fleet,
                    const Ports& here, Survey& survey);

/// The machines whose clocks are more than a few seconds from the median. `offsets`: from any one
/// clock.
std::vector<Finding> clock_faults(const std::map<std::string, Millis>& offsets);

/// The ConfigMap that says which manifests of a pod network were applied.
Json network_receipt(const PodNetwork& network);
/// The arguments of the `kcluster` that the backup timer runs.
std::vector<std::string> backup_words(const BackupSchedule& backup);

}  // namespace kcluster
