#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "host/system.h"
#include "ports/ports.h"

/// A command that runs as a transient systemd unit, so that it outlives the connection. A machine
/// has one at a time; its files are in /run/kcluster/step.
namespace kcluster {

struct StepRequest {
  std::string summary;
  std::vector<std::string> argv;
  Secret input;
};
void start_step(const StepRequest& step, Ports& ports);

/// The summary of the one that is running; nullopt: none is.
std::optional<std::string> running_step(const Ports& ports);

/// Passes on its progress events, from the first, until it ends. `pause` comes between two looks
/// and may throw to stop following.
Outcome follow_step(Ports& ports, const std::function<void(const Json&)>& event,
                    const std::function<void()>& pause);

}  // namespace kcluster
