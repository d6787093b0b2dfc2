#pragma once
#include <string>

#include "config/machines.h"
#include "machines/transport/remote.h"
#include "plan/machines/survey.h"
#include "ports/ports.h"

namespace kcluster {

/// Carries out that step of the survey's plan, and waits until the add-on is ready. Returns
/// warnings. Throws Error, which names a failing pod; what was applied stays, and the add-on is due
/// again.
std::vector<std::string> apply_addon(const AddonChange& shown, const MachinesFile& file,
                                     const Survey& survey, Remote& leader, Ports& here);

}  // namespace kcluster
