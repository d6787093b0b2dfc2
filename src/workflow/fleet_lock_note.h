#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace kcluster {

/// The run that holds a machine's kFleetLock.
struct FleetLockHolder {
  std::string who, since;
};

/// The lock file's content. Every release prints it as it is, so it is a sentence.
std::string fleet_lock_note(const FleetLockHolder& holder, std::string_view where = "this machine");
std::optional<FleetLockHolder> parse_fleet_lock_note(std::string_view note);

}  // namespace kcluster
