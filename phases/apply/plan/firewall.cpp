#include "phases/apply/plan/firewall.h"

#include <fmt/format.h>

#include <algorithm>

#include "kubernetes/firewall.h"
#include "phases/network/plan/fleet.h"
#include "phases/setup/plan/fleet.h"
#include "plan/machines/differences.h"
#include "plan/machines/firewall.h"

namespace kcluster {
namespace {

constexpr const char* kDoWithout = "`networkPolicies: false` in the file does without the firewall";

/// A newer kcluster alone changes no cluster: the file has to ask for the firewall, or an upgrade.
bool updates_firewall(const MachinesFile& file, const Survey& survey) {
  return survey.firewall.is_outdated &&
         (file.pod_network.network_policies == true || survey.version != file.version());
}

bool starts_firewall(const MachinesFile& file, const Survey& survey) {
  const auto& seen = survey.firewall;
  return wants_firewall(file, survey) &&
         (!seen.is_on || seen.is_missing || updates_firewall(file, survey));
}

std::optional<MachineAction> switch_of(const MachinesFile& file, const Survey& survey) {
  const auto& seen = survey.firewall;
  const auto& leader = survey.leader;
  if (!wants_firewall(file, survey)) {
    if (!seen.is_on && seen.is_missing) return std::nullopt;
    return {
        {leader, "remove the firewall; NetworkPolicies then block nothing", SwitchFirewall{false}}};
  }
  if (!starts_firewall(file, survey)) return std::nullopt;
  if (!seen.is_on)
    return {{leader, "add the firewall; " + seen.policies_that_begin, SwitchFirewall{true}}};
  if (seen.is_missing)
    return {{leader, "create the firewall's DaemonSet again", SwitchFirewall{true}}};
  return {{leader, fmt::format("update the firewall to kube-router {}", firewall::version),
           SwitchFirewall{true}, "the firewall's pods"}};
}

}  // namespace

/// For a bundle with packages, check_bundle_covers() names the command that creates the right one.
std::vector<Finding> firewall_faults(const MachinesFile& file, const Survey& survey) {
  std::vector<Finding> faults;
  if (file.is_offline() || !starts_firewall(file, survey)) return faults;
  for (const auto& machine : survey.machines)
    if (!can_get_firewall_image(machine, file))
      faults.push_back(machine_fault(
          machine.spec.name,
          fmt::format("it lacks the firewall's image {}, and pulls no images", firewall::image),
          std::string("put it into the bundle or onto the machine; ") + kDoWithout));
  return faults;
}

void add_firewall_pulls(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  if (!survey.exists || !file.pulls_images() || !starts_firewall(file, survey)) return;
  plan.add_for_each({.essential = true}, survey, [&](const SeenMachine& each) -> FleetLane {
    if (!each.is_member() || std::ranges::count(each.facts->images, firewall::image) > 0) return {};
    return {{.machine = each.spec.name,
             .summary = "pull the firewall's image",
             .work = PullImages{{firewall::image}, true},
             .failure_hint = kDoWithout}};
  });
}

void add_firewall_changes(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  if (!survey.exists || !file.has_bridge() || survey.needs_builtin_network) return;
  const bool on = wants_firewall(file, survey);
  const auto change = switch_of(file, survey);
  if (change) plan.add(step_alone(*change));
  plan.add_for_each({.essential = true}, survey, [&](const SeenMachine& each) -> FleetLane {
    const auto& name = each.spec.name;
    if (!each.is_member() || (!change && survey.firewall.nodes.contains(name) == on)) return {};
    return {{name, on ? "start the firewall" : "remove the firewall's rules", FollowFirewall{on},
             "kcluster-pod-network"}};
  });
}

}  // namespace kcluster
