#pragma once
#include <memory>
#include <optional>
#include <string>

#include "ports/ports.h"

namespace kcluster {

/// The command that changes a node now, as the lock's file (paths::rest_lock) says.
struct NodeHolder {
  std::string command;  ///< "kcluster upgrade apply"
  long pid = 0;
  Time since{};
};
std::string to_text(const NodeHolder& holder);
/// nullopt: it says nothing, as those of an older kcluster.
std::optional<NodeHolder> parse_holder(const std::string& text);

/// "14:02:11 UTC", with its day when that is not today.
std::string moment_of(Time time, Time now);

/// "kcluster upgrade apply (pid 4711) has been changing this node since 14:02:11 UTC"
std::string words_of(const std::optional<NodeHolder>& holder, Time now);

/// So that no other kcluster changes this node meanwhile. While another one does it is waited for,
/// at the most for `patience` (0: not at all); then throws Error that names it. An unprivileged
/// user who may not lock may not change the node either, and goes on without.
std::unique_ptr<HeldLock> hold_node(Ports& ports, Millis patience);

/// The agent of a command with -f holds it, and writes into it who that is.
inline constexpr const char* kFleetLock = "/run/kcluster/apply.lock";
/// Set for whatever such a command starts on a machine: "USER@HOST (COMMAND)".
inline constexpr const char* kFleetRunVariable = "KCLUSTER_RUN";

/// The note of the command with -f that works on this machine; "": none does.
std::string running_fleet_command(Ports& ports);

/// Waits while a command with -f works on this machine; then throws Error that names it.
void await_fleet_run(Ports& ports, Millis patience);

}  // namespace kcluster
