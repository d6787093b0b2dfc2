#pragma once
#include <functional>

#include "base/error.h"
#include "base/event.h"
#include "host/clock.h"
#include "kube/client.h"
#include "plan/drain.h"
#include "workloads/impact.h"
#include "workloads/replicas.h"

namespace kcluster {

/// No new pods come to the node. Returns whether it was open before.
bool cordon(const std::string& node, Client& api);
/// Pods may come again.
void uncordon(const std::string& node, Client& api);

/// Throws Error when a pod without a controller would be lost, unless that is accepted.
void refuse_unmanaged(const DrainPlan& plan, const Client& api);

/// Warns of the workloads that will notice the drain, and throws Error (exit preflight) if it
/// cannot succeed and is not forced. It changes nothing. Without the rights for all that, it
/// still names the emptyDir data.
void check_drain_impact(const DrainPlan& plan, PlannedDrain planned, Client& api,
                        const Tell& tell);
/// The errors among the findings, with the way around them. With `force` they become warnings.
std::vector<Finding> take_refusals(std::vector<Finding>& findings, bool force);

/// Cordons the node and evicts the pods that it has then, as fast as their disruption budgets
/// allow; those of DaemonSets, static ones and finished ones stay. Returns when the others are
/// gone, or, with a warning, once the cluster counts the node as silent. Throws Error before
/// anything is evicted when a pod without a controller would be lost, and at the limit with the
/// pods that are left and the budgets that keep them. Pods with emptyDir volumes are named first.
/// Unless it is forced, it waits for a pod whose eviction would make its Job fail.
/// With a guard, a workload's last ready replica stays until another one is ready.
void drain(const DrainPlan& plan, Client& api, const Clock& clock, const Tell& tell,
           ReplicaGuard* guard = nullptr);

/// Whether kcluster has cordoned the Node for maintenance. An annotation says so, so that any later
/// command, on any machine, can tell that from a user's cordon.
bool is_cordoned_for_maintenance(const Json& node);
/// drain(), with that annotation if the node was open, and another that says which workloads were
/// ready. It first waits for the controller manager. Drains that run at the same time pass one guard.
void drain_for_maintenance(const DrainPlan& plan, Client& api, const Clock& clock, const Tell& tell,
                           ReplicaGuard& guard);
/// Leaves a user's cordon as it is.
void uncordon_after_maintenance(const std::string& node, Client& api);
/// drain_for_maintenance(), then the work. If either fails, it uncordons the node, or warns that it
/// cannot; after an interruption the node stays as it is. `connect` is called for each of these
/// steps, since the work may reboot the API server's machine.
void with_drained_node(
    const DrainPlan& plan, const std::function<Client()>& connect, const Clock& clock,
    const Tell& tell, ReplicaGuard& guard, const std::function<void()>& work = [] {});

/// Until these workloads are as ready as they were. Throws Error with the first that is not.
void await_replicas(const DrainPlan& plan, const ReadyCounts& before, NodeState state,
                    const Client& api, const Clock& clock);
/// The same for those that the Node's annotation names.
void await_noted_replicas(const DrainPlan& plan, NodeState state, const Client& api,
                          const Clock& clock);
/// That, if the credentials allow it. Once the node is open again it removes the annotation, and
/// spreads CoreDNS.
void await_moved_workloads(const DrainPlan& plan, NodeState state, Client& api, const Clock& clock,
                           const Tell& tell);
void forget_moved_workloads(const std::string& node, Client& api);
/// spread_dns(), where a failure is only a warning.
void try_to_spread_dns(Client& api, const Clock& clock, const Tell& tell);

/// For a wait whose Node is gone.
Error deleted_node_error(const std::string& node);

}  // namespace kcluster
