#include "phases/upgrade/drained.h"

#include <fmt/format.h>

#include "base/error.h"
#include "host/system.h"
#include "kube/kubelet_access.h"
#include "manifest/static_pod.h"
#include "node/drain.h"
#include "node/reach.h"
#include "node/user_phases/steps.h"
#include "observe/cluster_node.h"
#include "observe/membership.h"
#include "observe/services.h"
#include "phases/upgrade/crio.h"
#include "phases/upgrade/drain.h"

namespace kcluster {
namespace {

UpgradeDrainPlan plan_of(const UpgradeRequest& wanted, const NodeUpgrade& upgrade,
                         const Ports& here) {
  UpgradeDrainPlan plan;
  plan.drain = {kubelet_access(here.files).node, drain_limit(wanted.drain)};
  if (wanted.drain.force) plan.drain.unmanaged = DrainPlan::Unmanaged::evicted;
  plan.drain.workload_limit = workload_timeout(wanted.drain.workload_timeout);
  plan.is_drained = wanted.drain.is_done;
  plan.version = upgrade.version;
  plan.control_plane = upgrade.control_plane;
  plan.installed = installed_kubelet(here.files, here.system);
  if (upgrade.control_plane || !wanted.kubeconfig.empty())
    plan.kubeconfig = kubeconfig_path(wanted.kubeconfig, here);
  plan.cri_socket = observe_membership(here.files).node.cri_socket;
  if (const auto& crio = wanted.drain.crio; !crio.empty() && is_crio_due(crio, plan.cri_socket, here))
    plan.crio = crio;
  plan.program = here.system.facts().program;
  plan.wait.kubelet_limit = wanted.settings.limit;
  return plan;
}

SeenNode look_at(const UpgradeDrainPlan& plan, const Ports& ports) {
  const Client api(ports.http(drain_access(plan, ports.files)), {&ports.clock, api_patience});
  const auto seen = observe_cluster_node(plan.drain.node, api, ports.clock);
  if (seen) return *seen;
  throw Error("the cluster has no node " + plan.drain.node, "to list them: kubectl get nodes");
}

Result result_of(const UpgradeDrainPlan& plan, const char* state, std::string words) {
  return {"drained",
          {{"node", plan.drain.node},
           {"version", plan.version},
           {"installed", plan.installed},
           {"state", state}},
          std::move(words)};
}

Result standing(const UpgradeDrainPlan& plan) {
  return result_of(plan, "current",
                   fmt::format("{} and its kubelet already run {}; nothing was changed\n",
                               plan.drain.node, plan.version));
}

Result waiting(const UpgradeDrainPlan& plan) {
  return result_of(
      plan, "waiting",
      fmt::format(
          "{} is drained; its installed kubelet is still {}\n\ninstall the kubelet {}, then run "
          "the same command again: it restarts the kubelet and uncordons the node\n",
          plan.drain.node, plan.installed.empty() ? "none" : plan.installed, plan.version));
}

Result returned(const UpgradeDrainPlan& plan) {
  return result_of(
      plan, "returned",
      fmt::format("{} is ready with its kubelet {}\n", plan.drain.node, plan.installed));
}

}  // namespace

void upgrade_drained(const UpgradeRequest& wanted, const NodeUpgrade& upgrade, Runner& runner) {
  auto plan = plan_of(wanted, upgrade, runner.observed());
  if (runner.dry_run()) plan.drain.workload_limit = {};  // no replacement would ever start
  runner.reach(drain_access(plan, runner.observed().files));
  auto& ports = runner.ports();
  const auto seen = look_at(plan, ports);
  auto& results = ports.report.results;
  const UserPhases user({"upgrade node", plan.drain.node, "", "", plan.version},
                        {"", wanted.apply.skip_phases}, runner);
  const auto run = [&](std::span<const Phase<UpgradeDrainPlan>> table) {
    runner.run(user.among(due_steps(table, plan, ports, {}), row_names(table)));
  };
  if (!upgrade.due && plan.crio.empty() && !drain_is_due(seen, read_drained(ports.files), plan)) {
    // The last run may have ended between its last phase and the user's after that.
    runner.run(user.among({}, row_names(upgrade_return_table().last(1))));
    return results.push_back(standing(plan));
  }
  kubelet_is_replaced(seen, plan);  // one that is too new is refused before anything is done
  Client observed(runner.observed().http(drain_access(plan, ports.files)));
  if (!plan.is_drained)
    check_drain_impact(plan.drain, {.node = plan.drain.node, .limit_flag = "--drain-timeout"},
                       observed, ports.tell);
  if (!plan.is_drained && !plan.crio.empty()) download_crio(plan.crio, ports);
  run(upgrade_drain_table());
  if (upgrade.due) upgrade.run();
  plan.installed = installed_kubelet(ports.files, ports.system);
  if (!kubelet_is_replaced(seen, plan)) return results.push_back(waiting(plan));
  run(upgrade_return_table());
  results.push_back(returned(plan));
}

void restart_installed_kubelet(const std::string& crio, Runner& runner) {
  runner.lock_node();
  auto& ports = runner.ports();
  const NodeUpgrade installed{installed_kubelet(ports.files, ports.system),
                              ports.files.look(manifest_path("kube-apiserver")).has_value()};
  UpgradeRequest wanted;
  wanted.drain = {.wanted = true, .crio = crio};
  auto plan = plan_of(wanted, installed, ports);
  plan.drain.workload_limit = {};  // whoever has drained the node waits for its workloads
  runner.run(upgrade_return_table(), plan);
  ports.report.results.push_back(returned(plan));
}

}  // namespace kcluster
