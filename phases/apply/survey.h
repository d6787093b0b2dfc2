#pragma once
#include <map>
#include <string>
#include <vector>

#include "config/machines.h"
#include "machines/executor/fleet.h"
#include "plan/machines/survey.h"
#include "ports/ports.h"

/// Looks at a file's machines before anything changes. Each function throws Error (exit preflight)
/// with all that it found wrong.
namespace kcluster {

/// Adds on which machines the set-up scripts would refuse to run.
void survey_systems(Fleet& fleet, Survey& survey);

/// Adds which files are due on each machine, and checks the proxy and the registries from there.
void survey_file_sets(const MachinesFile& file, Fleet& fleet, Survey& survey);

/// Adds their cluster, and checks that the file can be applied: preflight, versions, clocks, ports.
/// The survey must have its network. A file without a podSubnet gets that of its manifests.
void survey_cluster(MachinesFile& file, const ApplyChoices& choices, Fleet& fleet, Ports& here,
                    Survey& survey);

/// Adds the plan of its add-ons, once it has its cluster.
void survey_addons(const MachinesFile& file, const AddonChoices& choices, Fleet& fleet, Ports& here,
                   Survey& survey);

/// Adds to the file what earlier runs chose for it: the pod subnet, and the volumes of its files.
void complete_from_cluster(const ClusterConfiguration& stored, MachinesFile& file);

/// The machines whose clocks are more than a few seconds from the median. `offsets`: from any one
/// clock.
std::vector<Finding> clock_faults(const std::map<std::string, Millis>& offsets);

}  // namespace kcluster
