#pragma once
#include <string>

#include "machines/executor/fleet.h"
#include "phases/check/report/check.h"

namespace kcluster {

enum class CheckScope { whole_cluster, reached_machines };

/// `kcluster check` from every machine that has not failed, through the API server of `leader`.
CheckReport check_machines(const MachinesFile& file, const std::string& leader, CheckScope scope,
                           Millis timeout, Fleet& fleet, const Clock& clock);

/// The same for a part of a step, and for these machines, of which some may be drained. A leader
/// serves one check at a time.
CheckReport check_during_drain(const std::set<std::string>& machines, const std::string& leader,
                               Millis timeout, Fleet& fleet, const Clock& clock);

/// `kcluster check -f`.
CheckReport check_file(const MachinesFile& file, Millis timeout, Fleet& fleet, const Clock& clock);

}  // namespace kcluster
