#pragma once
#include <string>

#include "config/machines.h"
#include "machines/executor/fleet.h"
#include "machines/transport/remote.h"
#include "workflow/runner.h"

/// A backup right now, by a control plane's own timer. That shows that the scheduled ones work.
namespace kcluster {

/// Notes there that the timer's next run must take a backup, even if its round has one.
void request_backup(Remote& control_plane);

/// Takes it, and opens an uploaded one with the file's key if that is at hand. Throws Error if
/// either fails.
void take_timer_backup(const MachinesFile& file, const std::string& control_plane, Fleet& fleet,
                       Runner& runner);

}  // namespace kcluster
