#include "workflow/fleet_lock_note.h"

namespace kcluster {

std::string fleet_lock_note(const FleetLockHolder& holder, std::string_view where) {
  return holder.who + " has been working on " + std::string(where) + " since " + holder.since;
}

std::optional<FleetLockHolder> parse_fleet_lock_note(std::string_view note) {
  const auto between = fleet_lock_note({});
  const auto at = note.rfind(between);
  if (at == note.npos) return std::nullopt;
  return FleetLockHolder{std::string(note.substr(0, at)),
                         std::string(note.substr(at + between.size()))};
}

}  // namespace kcluster
