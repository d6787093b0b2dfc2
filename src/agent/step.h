#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "agent/host.h"
#include "ports/ports.h"

/// A command that runs as a transient systemd unit, so that it outlives the connection. A machine
/// has one at a time; its files are in /run/kcluster/step.
namespace kcluster {

/// Its command line with the environment that it gets. Its error file is "error" in that directory.
std::vector<std::string> launch_command(const Launch& launch, const Path& directory);

void start_step(const Launch& step, Ports& ports);

/// The summary of the one that is running; nullopt: none is.
std::optional<std::string> running_step(const Ports& ports);

/// Passes on its progress events, from the first, until it ends. `pause` comes between two looks
/// and may throw to stop following.
Ending follow_step(Ports& ports, const std::function<void(const Json&)>& event,
                   const std::function<void()>& pause);

}  // namespace kcluster
