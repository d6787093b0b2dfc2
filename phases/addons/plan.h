#pragma once
#include "config/machines.h"
#include "machines/transport/remote.h"
#include "plan/machines/survey.h"
#include "ports/ports.h"

namespace kcluster {

/// Compares the survey's add-ons with its cluster, or plans them for a new one. It changes nothing.
/// Throws one Error with all that the run would fail at.
AddonPlan plan_addons(const MachinesFile& file, const Survey& survey, const AddonChoices& choices,
                      Remote& leader, Ports& here);

}  // namespace kcluster
