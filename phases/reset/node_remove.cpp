#include "base/error.h"
#include "kube/kubeconfig.h"
#include "node/drain.h"
#include "node/reach.h"
#include "phases/reset/leave_etcd.h"
#include "phases/reset/remove_node.h"

namespace kcluster {
namespace {

using Row = Phase<NodeRemovePlan>;

constexpr Millis kPatience = std::chrono::minutes(1);

Client admin(const NodeRemovePlan& plan, Ports& ports) {
  return Client(ports.http(endpoint(read_kubeconfig(plan.kubeconfig, ports.files))),
                {&ports.clock, kPatience});
}

void drain_for_removal(const NodeRemovePlan& plan, Ports& ports) {
  auto api = admin(plan, ports);
  ReplicaGuard guard;
  with_drained_node(plan.drain, [&] { return api; }, ports.clock, ports.tell, guard, [&] {
    await_moved_workloads(plan.drain, NodeState::closed, api, ports.clock, ports.tell);
  });
}

void leave_member(const NodeRemovePlan& plan, Ports& ports) {
  const auto access = etcd_access_of(plan.etcd, ports.files);
  if (!access)
    throw Error("this node lacks an etcd client's certificate files",
                "run the command on a control plane");
  remove_etcd_member(plan, *ports.etcd(*access), ports.clock, ports.report);
}

void forget(const NodeRemovePlan& plan, Ports& ports) {
  auto api = admin(plan, ports);
  forget_cluster_status(plan.node, api);
  delete_node(plan.node, api);
  if (plan.drain.waits_for_workloads()) try_to_spread_dns(api, ports.clock, ports.tell);
}

constexpr Row kRemoveRows[] = {
    {"drain",
     "evict the node's pods",
     drain_for_removal,
     {},
     nullptr,
     [](auto& p) { return p.drained; }},
    {"etcd-member",
     "remove the node's member from etcd",
     leave_member,
     {},
     nullptr,
     [](auto& p) { return !p.etcd.endpoints.empty(); }},
    {"node", "delete the node from the cluster", forget},
};

}  // namespace

std::span<const Phase<NodeRemovePlan>> node_remove_table() { return kRemoveRows; }

}  // namespace kcluster
