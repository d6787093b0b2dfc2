#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// How `apply` changes the addresses, settings and endpoint of running nodes.
namespace kcluster {

/// To its address in the file.
struct MoveNode {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// With the machine's `files`. The leader stores the settings, and the others follow.
struct ApplySettings {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// A worker that was away while its API server left the cluster is led to the others first.
struct SetEndpoint {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// For a worker of a cluster without an endpoint, whose control plane has another address now.
struct FollowControlPlane {
  std::string server;  ///< its URL

  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Once every node that runs has its API balancer.
struct PointKubeProxy {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// On the nodes that run, while another one is down.
struct RollOutKubeProxy {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Whether kube-proxy has yet to use the file's API balancer.
bool kube_proxy_skips_balancer(const MachinesFile& file, const Survey& survey);
/// The nodes that hold that up: they are not down, and this run cannot give them a balancer.
std::vector<std::string> nodes_in_kube_proxys_way(const Survey& survey);
/// Moves kube-proxy to the balancer if that is due, or else finishes a rollout that is stuck.
void add_kube_proxy_changes(const MachinesFile& file, const Survey& survey, FleetPlan& plan);

/// Addresses, then settings and files, then the endpoint: each on all nodes before the next. An
/// endpoint that the cluster has already comes before the settings, which need the API.
void add_reconfiguration(const MachinesFile& file, const Survey& survey, const std::string& batch,
                         FleetPlan& plan);

}  // namespace kcluster
