#pragma once
#include "machines/executor/fleet.h"
#include "plan/machines/survey.h"

/// What an `apply` leaves for the machines that were off.
namespace kcluster {

/// Stores in the cluster what the machines that took no part still need, and forgets that of the
/// others. Each of the former gets a warning.
void record_absent_machines(const MachinesFile& file, const Survey& survey, Fleet& fleet);

}  // namespace kcluster
