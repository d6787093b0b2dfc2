#include <algorithm>
#include "base/attempt.h"
#include "base/json_in.h"
#include "kubernetes/nodes.h"
#include "kubernetes/paths.h"
#include "machines/executor/action_run.h"
#include "machines/records/old_nodes.h"
#include "manifest/static_pod.h"
#include "phases/reset/plan/fleet.h"
#include "plan/machines/differences.h"

namespace kcluster {
namespace {

/// Its pods went with the machine, also those without a controller.
void remove_lost_node(const std::string& node, const std::string& summary, ActionRun& run) {
  if (const auto old = run.survey.inheritances.find(node); old != run.survey.inheritances.end()) {
    auto api = run.members.api();
    save_inheritance(node, old->second, api);
  }
  auto drain = run.plan.drain_of(node);
  drain.unmanaged = DrainPlan::Unmanaged::evicted;
  drain.workload_limit = {};
  run.members.control_plane().step(summary, node_command::remove_node(drain));
}

NotYet still_in_cluster(const std::string& node, ActionRun& run) {
  if (!run.maintenance.node(node).is_null()) return "the cluster still has the node " + node;
  const bool had_member =
      std::ranges::count(run.survey.listed_members, node, &ListedMember::name) > 0;
  const bool was_worker =
      run.survey.nodes.contains(node) && !is_control_plane_node(run.survey.nodes.at(node));
  return unless(!had_member || was_worker || !run.members.has_etcd_member(node),
                "etcd still has the member " + node);
}

NotYet not_reset(Remote& remote) {
  return unless(!remote.has(paths::kubelet_conf) && !remote.has(manifest_path("etcd")),
                "the machine is still set up as a node");
}

MachineSpec removed_machine(ActionRun& run) {
  const auto& name = run.action.machine;
  MachineSpec spec{name, last_known_address(run.survey, name), false, run.file.ssh};
  spec.ssh.host = spec.address;
  spec.ssh.needs_known_key = !run.survey.records.contains(name);  // its kubelet chose it
  return spec;
}

}  // namespace

NotYet ResetMachine::missing(ActionRun& run) const { return not_reset(run.remote()); }

NotYet RemoveOldNode::missing(ActionRun& run) const { return still_in_cluster(node, run); }

void RemoveOldNode::run(ActionRun& run) const { remove_lost_node(node, run.action.summary, run); }

/// An address is no identity, so the machine there is reset only if it is that very node.
void RemoveNode::run(ActionRun& run) const {
  auto& fleet = run.members.fleet;
  const auto& name = run.action.machine;
  const auto spec = removed_machine(run);
  if (std::ranges::count(run.file.machines, spec.address, &MachineSpec::address) > 0)
    return remove_lost_node(name, "remove " + name, run);
  const auto facts = attempt([&] { return fleet.at(spec).facts(); });
  run.members.control_plane().step("remove " + name,
                                   node_command::remove_node(run.plan.drain_of(name)));
  run.output = {{"reset", facts && facts->node == name &&
                              facts->cas == run.members.facts(run.survey.leader).cas}};
  if (run.output["reset"] == true)
    fleet.at(spec).step("reset", node_command::reset({.clean_passwords = true}));
  else
    run.warn("not reset; run `kcluster reset --clean-passwords --clean-backups` there: " +
             (facts ? spec.address + " is not this node" : facts.why));
}

NotYet RemoveNode::missing(ActionRun& run) const {
  if (auto left = still_in_cluster(run.action.machine, run)) return left;
  if (value_in(run.output, "/reset") != true) return std::nullopt;
  return not_reset(run.members.fleet.at(removed_machine(run)));
}

}  // namespace kcluster
