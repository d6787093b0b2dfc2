#pragma once
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "machines/executor/members.h"
#include "machines/plan/fleet_plan.h"
#include "workloads/replicas.h"

namespace kcluster {

/// The one drain of all commands with -f.
class Maintenance {
 public:
  Maintenance(const FleetPlan& plan, Members& members);

  /// Throws Error if the drain would be refused, or etcd would lose its quorum. Changes nothing.
  void check(const MachineAction& action);

  /// Drains the node, does the work, and uncordons the node once it is ready; after a failure at
  /// once. A user's cordon stays. With `hooks_follow`, the Node says that they are due.
  void service(const MachineAction& action, bool hooks_follow, const std::function<void()>& work);
  /// The last part of that, for an interrupted run.
  void end(const std::string& name, bool hooks_follow);
  void note_hooks_due(const std::string& name, bool due);

  /// Whether a workload that was ready before the node's drain is not yet ready again.
  bool lacks_replicas(const std::string& name);
  /// Waits until none is, and spreads CoreDNS.
  void await_workloads(const std::string& name);
  /// For work that restarts a kubelet without a drain: afterwards it waits for the node's
  /// workloads.
  void keep_workloads(const std::string& name, const std::function<void()>& work);
  void spread_dns(const std::string& name);

  /// Before a stage that may restart the API server. If that is the only one, the next drain waits
  /// for its clients.
  void expect_api_restart();

  /// Before a rollout: notes which of kube-proxy and CoreDNS are ready.
  void note_addons();
  /// Until those run their new version on every node that is not down.
  void await_addons();
  /// If a node that is down holds up kube-proxy's rollout: carries that out on the others.
  void unblock_kube_proxy();
  void roll_out_kube_proxy();

  /// Before these nodes are drained: the other machines whose kube-proxy is ready, but has written
  /// no rules. A machine is asked once, and again after its own drain or a rollout.
  std::vector<std::string> idle_kube_proxies(const std::vector<std::string>& drained);
  void await_kube_proxy(const std::string& name);

  /// As the cluster has it now; null if there is none.
  Json node(const std::string& name);
  /// Until `missing` has nothing more to say of the Node, and it is Ready.
  void await_node(const std::string& name,
                  const std::function<std::optional<std::string>(const Json& node)>& missing = {});

  /// For a wait that began at that time. Throws Error if it has lasted a while, and the machine's
  /// Node or etcd member has been removed since the survey, so that it cannot end well.
  void refuse_if_removed(const std::string& name, Time waiting_since);
  void refuse_if_control_plane_removed(Time waiting_since);

  Millis timeout() const { return std::chrono::duration_cast<Millis>(plan_.timeout); }

 private:
  bool is_control_plane(const std::string& name) const;
  bool has_kube_proxy_rules(const std::string& name, const std::string& metrics_url);
  std::size_t count_lasting_watchers();
  void await_endpoint_watchers(const std::string& name);
  Tell warnings_of(const std::string& name) const;

  const FleetPlan& plan_;
  Members& members_;
  ReplicaGuard guard_;
  std::mutex spreading_;
  std::optional<std::vector<WorkloadId>> ready_addons_;
  std::set<std::string> working_proxies_;  ///< by node; only used between stages
  std::mutex watching_;
  std::optional<std::size_t> usual_watchers_;  ///< before the first restart
  bool watchers_due_ = false;
};

/// Whether the action evicts the pods of its node.
bool evicts_pods(const MachineAction& action, const Survey& survey);

/// Who will notice the drains of these stages, and which of them cannot succeed
/// (workloads/impact.h). It changes nothing.
std::vector<Finding> impact_of(const std::vector<FleetStage>& stages, Duration timeout,
                               Members& members);
/// Only the emptyDir data that they delete, which takes fewer requests and rights.
std::vector<Finding> empty_dir_losses_of(const std::vector<FleetStage>& stages, Members& members);

/// Frees the cluster lock if a run that was killed still has it. The machines must be locked.
void release_abandoned_lock(Members& members);

/// Of the control planes in the file and of these machines, as `control_plane` sees them; other
/// workers may be down. nullopt: all are healthy.
///
/// A kubelet first probes a new static pod after 10 s or more. With `own_probes`, a component whose
/// pod is not Ready yet counts as healthy if it passes the same probe on its own machine.
std::optional<std::string> unhealthy_component(const MachinesFile& file,
                                               const std::vector<std::string>& machines,
                                               Remote& control_plane,
                                               Members* own_probes = nullptr);

}  // namespace kcluster
