#include "machines/access/fleet_access.h"

#include "base/attempt.h"
#include "host/memory_stream.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

std::vector<AccessCopy> copies_of(const MachinesFile& file, Fleet& fleet) {
  std::vector<AccessCopy> copies;
  for (const auto& machine : file.machines) {
    if (!machine.control_plane || fleet.failure(machine.name)) continue;
    attempt([&] {
      auto& remote = fleet.at(machine);
      if (!remote.has(paths::admin_conf)) return;
      copies.push_back({std::string(paths::access_list) + " on " + machine.name,
                        remote.read(paths::access_list), [&remote](const std::string& text) {
                          remote.make_directory(paths::state);
                          remote.upload(MemoryBytes(text), paths::access_list);
                        }});
    });
  }
  return copies;
}

}  // namespace

AccessKeeper fleet_access_keeper(const MachinesFile& file, Fleet& fleet, Remote& leader,
                                 const Ports& ports) {
  return {Client(leader.api(), {&ports.clock, Seconds(30)}),
          [&file, &fleet] { return copies_of(file, fleet); },
          [&leader](const std::string& request, Seconds lifetime) {
            return leader.call(agent::sign_personal, {request, lifetime.count()});
          },
          ports.clock, user_and_host(ports)};
}

}  // namespace kcluster
