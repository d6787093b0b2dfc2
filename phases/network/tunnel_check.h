#pragma once
#include "host/clock.h"
#include "machines/executor/fleet.h"
#include "plan/machines/survey.h"

namespace kcluster {

/// Throws Error (exit preflight) unless each machine that is about to get a tunnel receives the
/// datagrams of all others on its port. A machine that has its tunnel cannot listen there, so the
/// way to it is left to `check`.
void check_tunnel_port(const MachinesFile& file, const Survey& survey, const Clock& clock,
                       Fleet& fleet);

}  // namespace kcluster
