#pragma once
#include <functional>

#include "config/machines.h"
#include "machines/fleet.h"
#include "plan/machines/plan.h"
#include "plan/reset/plan.h"
#include "ports/ports.h"

namespace kcluster {

/// Carries out the plan and waits until new nodes are ready. Failures are left in the fleet: that
/// of a new worker ends only its own actions, any other ends the run. Whether it ran to its end.
bool apply_plan(const MachinesFile& file, const Survey& survey, const ApplyPlan& plan, Fleet& fleet,
                Ports& here, const std::function<void()>& take_backup = {});

/// Resets the workers side by side, then the control planes one by one.
void reset_machines(const Survey& survey, const ResetChoices& choices, Fleet& fleet);

/// Of the control planes in the file and of that machine, as `control_plane` sees them; other
/// workers may be down. nullopt: all are healthy.
std::optional<std::string> unhealthy_component(const MachinesFile& file, const std::string& machine,
                                               Remote& control_plane);

/// Deletes the token of what `join-command -o json` printed. If that fails, it expires by itself.
void withdraw_invitation(const Json& invitation, Remote& control_plane);

}  // namespace kcluster
