#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// What `apply` does for the pod network, the API balancer and the virtual IP.
namespace kcluster {

/// The file's manifests.
struct ApplyPodNetwork {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// With the service that watches the Nodes.
struct ReplaceBridgeTimer {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct ShareBuiltinNetwork {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct JoinBuiltinNetwork : RunsCommand {
  NotYet missing(ActionRun& run) const;
};

struct ShareTunnel {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct StartTunnel {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// The cluster's setting, and the firewall's objects.
struct SwitchFirewall {
  bool on = false;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// A node's part of that.
struct FollowFirewall {
  bool on = false;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Brings the node's part of the built-in network up to date, with the present program.
void restart_pod_network_service(ActionRun& run);

/// Their timers would do it within seconds.
struct SyncVirtualIps {
  std::vector<std::string> control_planes;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct SyncApiBalancer {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct PointApiBalancer : RunsCommand {
  std::vector<std::string> servers;
  NotYet missing(ActionRun& run) const;
};

/// For nodes whose API balancer knows none of the control planes.
void add_balancer_repairs(const MachinesFile& file, const Survey& survey, FleetPlan& plan);

/// "install Calico v3.32.1"
std::string installation_summary(const MachinesFile& file, const PodNetwork& network);

/// For a cluster that has no pod network yet, and for a node that has none.
void add_builtin_network(const MachinesFile& file, const Survey& survey, FleetPlan& plan);

/// Moves the built-in network to the file's tunnel.
void add_tunnel(const MachinesFile& file, const Survey& survey, FleetPlan& plan);

/// Moves Calico or flannel to the release that the file names. An upgrade may need that first.
void add_network_move(const Survey& survey, FleetPlan& plan);

/// The manifests on the leader, and the built-in network's service on a node of an earlier release.
FleetLane plan_pod_network_on(const SeenMachine& machine, const MachinesFile& file,
                              const Survey& survey);

/// After the plan's changes, so that any control plane may fail as soon as the run has ended.
void add_balancer_updates(const MachinesFile& file, const Survey& survey, FleetPlan& plan);

}  // namespace kcluster
