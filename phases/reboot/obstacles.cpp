#include "phases/reboot/obstacles.h"

#include <algorithm>
#include <mutex>

#include "base/attempt.h"
#include "kubernetes/readiness.h"
#include "phases/repair/plan/fleet.h"
#include "plan/machines/differences.h"

namespace kcluster {
namespace {

constexpr Millis kEndpointPatience = Seconds(10);

/// A kubelet keeps its connection, so it stays ready after its endpoint has gone or has stopped
/// accepting its credentials.
std::optional<Finding> lost_way_to_api(const SeenMachine& worker, Remote& remote,
                                       const Members& members) {
  const auto& name = worker.spec.name;
  const auto node = members.survey.nodes.find(name);
  if (node == members.survey.nodes.end() || !readiness(node->second).ready) return std::nullopt;
  const Client api(remote.api(kEndpointPatience), {&members.here.clock, kEndpointPatience});
  const auto response = attempt([&] { return api.get("/api/v1/nodes/" + name); });
  if (response) return std::nullopt;
  return machine_fault(name, "its kubelet could not connect to the API again: " + response.why,
                       "find the cause: " + members.file.command("doctor"));
}

}  // namespace

std::vector<Finding> reboot_obstacles(const SeenMachine& machine, const NodeServices& services,
                                      const MachinesFile& file) {
  if (file.ignores(kRestartCheck)) return {};
  const auto faults = service_faults(services);
  auto obstacles = restart_obstacles(services, RestartOf::machine);
  for (auto& each : obstacles) {
    const auto fault = std::ranges::find(faults, each.what, &ServiceFault::what);
    const bool is_apply_enough = fault == faults.end() || is_repairable(*fault, machine, file);
    each = machine_fault(
        machine.spec.name, "it would not come back from a reboot: " + each.what,
        is_apply_enough ? "repair it: " + file.command("apply") : "there: " + each.remedy);
  }
  return obstacles;
}

void refuse_lasting_outage(const FleetPlan& plan, Members& members) {
  if (members.file.ignores(kRestartCheck)) return;
  const auto actions = plan.actions();
  std::mutex lock;
  std::vector<Finding> faults;
  members.fleet.each([&](const MachineSpec& spec, Remote& remote) {
    if (std::ranges::count(actions, spec.name, &MachineAction::machine) == 0) return;
    const auto& machine = members.survey.machine(spec.name);
    auto found = reboot_obstacles(machine, machine.facts->services, members.file);
    if (found.empty() && !spec.control_plane)
      if (const auto lost = lost_way_to_api(machine, remote, members)) found = {*lost};
    const std::lock_guard held(lock);
    faults.insert(faults.end(), found.begin(), found.end());
  });
  std::ranges::stable_sort(faults, {}, &Finding::name);
  members.fleet.refuse_if_unfit(faults);
}

}  // namespace kcluster
