#include "phases/reset/remove_workflow.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/text.h"
#include "config/duration.h"
#include "etcd/etcd.h"
#include "node/cluster_objects.h"
#include "node/drain.h"
#include "node/endpoint/api_balancer.h"
#include "node/reach.h"
#include "node/user_phases/steps.h"
#include "observe/cluster_node.h"
#include "observe/etcd.h"
#include "observe/reset.h"
#include "phases/reset/remove_node.h"
#include "plan/machines/differences.h"
#include "workflow/steps.h"
#include "workloads/local_volumes.h"

namespace kcluster {
namespace {

bool has_member(const std::string& name, const EtcdFiles& client, const Ports& ports) {
  if (client.endpoints.empty()) return false;
  const EtcdSeen seen{client.endpoints, client.authority, client.certificate, client.key};
  const auto etcd = ports.etcd(etcd_access(seen, ports.files));
  return find_by_name(etcd->members(Etcd::Reading::serializable), name) != nullptr;
}

/// A node that is neither in the cluster nor in etcd was misspelt, or is gone already.
[[noreturn]] void refuse_unknown(const std::string& name, const Client& api) {
  const auto names = node_names(api);
  const auto near = did_you_mean(name, names);
  throw Error("the cluster has no node " + name,
              near ? "did you mean " + *near + "?" : "its nodes are " + join(names, ", "),
              Exit::usage);
}

/// While that node runs. Once it is lost, its removal takes nothing more away.
void refuse_server_of_kube_proxy(const std::string& name, const Client& api) {
  const auto server =
      attempt([&] { return kube_proxy_server(api).value_or(""); }).value.value_or("");
  const auto node = api.get("/api/v1/nodes/" + name).value_or(Json());
  if (!server.empty() && role_of(node) == NodeRole::control_plane &&
      url_host(server) == internal_address(node))
    throw Error("kube-proxy knows no other API server than that of " + name +
                    ", so no Service would follow its pods any more",
                "first give the cluster another endpoint: kcluster reconfigure endpoint --help",
                Exit::preflight);
}

NodeRemovePlan prepare(const RemoveOptions& options, Runner& runner) {
  auto choices = options.choices;
  choices.timeout = positive_timeout(options.timeout, "5m");
  choices.workload_timeout = workload_timeout(options.workload_timeout);
  if (runner.dry_run()) choices.workload_timeout = {};  // no replacement would ever start
  const auto cluster = reach(options.kubeconfig, runner);
  const Ports& ports = runner.ports();
  const auto here = observe_reset(ports.files, ports.system, ports.etcd);
  const auto seen = observe_cluster_node(options.node, cluster.api, ports.clock);
  auto plan = plan_node_remove(options.node, here, seen, choices);
  plan.kubeconfig = cluster.path;
  plan.member = MemberMatch(options.node, cluster_nodes(cluster.api));
  if (!seen && !has_member(options.node, plan.etcd, ports))
    refuse_unknown(options.node, cluster.api);
  if (seen && !seen->ready)
    tell(ports.tell, {Event::Kind::warning, options.node,
                      "the node is not responding: its pods are deleted without being stopped"});
  if (const auto lost = attempt([&] {
        return volumes_lost_with(cluster.api.get("/api/v1/nodes/" + options.node).value_or(Json()),
                                 cluster.api.list("/api/v1/persistentvolumes"));
      });
      lost && !lost->empty())
    tell(ports.tell, {Event::Kind::warning, options.node, *lost});
  if (plan.drained) {
    refuse_server_of_kube_proxy(plan.node, cluster.api);
    Client api(runner.observed().http(endpoint(read_kubeconfig(plan.kubeconfig, ports.files))));
    check_drain_impact(plan.drain, {.node = plan.node, .permanent = true}, api, ports.tell);
  }
  return plan;
}

/// What did not come to its end leaves the node without new pods.
void tell_cordoned(const NodeRemovePlan& plan, const Ports& ports) {
  const auto cordoned = attempt([&] {
    const Client api(ports.http(endpoint(read_kubeconfig(plan.kubeconfig, ports.files))));
    const auto live = api.get("/api/v1/nodes/" + plan.node);
    return live && value_in(*live, "/spec/unschedulable") == true;
  });
  if (cordoned && !*cordoned) return;
  tell(ports.tell,
       {Event::Kind::warning, plan.node,
        fmt::format("the node {} cordoned: no new pods are scheduled to it. Run the same command "
                    "again to continue, or uncordon it: kubectl uncordon {}",
                    cordoned ? "stays" : "may be", plan.node)});
}

}  // namespace

void remove_from_cluster(const RemoveOptions& options, Runner& runner) {
  const auto plan = prepare(options, runner);
  Ports& ports = runner.ports();
  const auto steps =
      UserPhases({"node remove", plan.node}, {}, runner).steps(node_remove_table(), plan, ports);
  const auto warn = [&] {
    if (plan.drained) tell_cordoned(plan, ports);
    return false;
  };
  runner.run_transaction(steps, {.roll_back = warn});
  ports.report.results.push_back(
      {"node", options.node,
       fmt::format("node {} was removed from the cluster; on that machine run: kcluster reset\n",
                   options.node)});
}

}  // namespace kcluster
