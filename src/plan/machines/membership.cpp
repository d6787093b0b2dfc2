#include "plan/machines/membership.h"

#include <algorithm>

#include "plan/machines/differences.h"
#include "plan/machines/recovery.h"
#include "plan/machines/together.h"

namespace kcluster {
namespace {

/// Whoever was interrupted in a cluster-wide command goes on with it.
int claim_to_lead(const SeenMachine& machine) {
  if (!machine.spec.control_plane) return -1;
  if (machine.facts->unfinished == Unfinished::upgrade_apply) return 4;
  if (machine.is_member() && !has_lost_address(machine)) return 3;
  return machine.is_member() ? 2 : machine.facts->unfinished == Unfinished::init ? 1 : 0;
}

/// containerd if there are no members, or if they differ.
std::string runtime_of_members(const Survey& survey) {
  bool has_crio = false;
  for (const auto& each : survey.machines) {
    if (!each.is_member() || each.facts->kubelet_socket.empty()) continue;
    if (!each.facts->kubelet_socket.ends_with("/crio.sock")) return "containerd";
    has_crio = true;
  }
  return has_crio ? "cri-o" : "containerd";
}

}  // namespace

void elect_leader(const MachinesFile& file, Survey& survey) {
  const auto& leader = *std::ranges::max_element(survey.machines, {}, claim_to_lead);
  survey.leader = leader.spec.name;
  survey.exists = leader.is_member();
  choose_initial_control_planes(file, survey);
  const auto runtime = runtime_of_members(survey);
  for (auto& machine : survey.machines) machine.default_runtime = runtime;
}

std::vector<Finding> membership_faults(const MachinesFile& file, const Survey& survey) {
  refuse_open_recovery(file, survey);
  auto faults = identity_faults(survey, file.endpoint());
  for (const auto& machine : survey.machines)
    if (machine.facts && !machine.is_member())
      faults.push_back(
          machine_fault(machine.spec.name, "it is in no cluster",
                        "take it out of the file, or first run: " + file.command("apply")));
  return faults;
}

}  // namespace kcluster
