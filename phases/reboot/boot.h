#pragma once
#include <string>

#include "machines/executor/action_run.h"

/// The reboot of one machine, as a part of its action.
namespace kcluster {

std::string boot_id(Remote& remote);

/// Hooks and the user's command may have changed the machine since the plan was made.
void refuse_new_obstacles(ActionRun& run);

/// Reboots the machine if `reboots`, and waits until its node is ready. The action's output then
/// says whether it has "rebooted".
void bring_up(bool reboots, ActionRun& run);

/// A machine may be back before Kubernetes has missed it. Its Node and its pods are then still
/// shown as they were before, until the kubelet has reported each of them.
NotYet stale_report(const Json& node, ActionRun& run);

/// Once the command has had the time to end. `verb` is systemctl's.
void shut_down_in_a_moment(const std::string& verb, Remote& remote);

}  // namespace kcluster
