#pragma once
#include <compare>
#include <map>
#include <string>
#include <vector>

#include "base/json.h"
#include "host/clock.h"

namespace kcluster {

/// The controller of a pod, as its user knows it: a Deployment, not its current ReplicaSet.
struct WorkloadId {
  std::string space, name;
  std::string kind;  ///< "Pod" for a pod without a controller

  std::string title() const { return kind + " " + space + "/" + name; }
  /// "" for a kind whose replicas kcluster cannot read, such as an operator's.
  std::string path() const;
  /// Jobs end by themselves, and nothing replaces a pod without a controller.
  bool keeps_replicas() const { return kind != "Job" && kind != "Pod"; }

  auto operator<=>(const WorkloadId&) const = default;
};

/// By the resource's name: cores, bytes, pieces. A pod takes 1 of "pods".
using ResourceAmounts = std::map<std::string, double>;

/// What a drain needs to know of a pod; small enough to hold for every pod of a cluster.
struct PodSummary {
  explicit PodSummary(const Json& pod);

  std::string title() const { return workload.space + "/" + name; }
  /// The pods of DaemonSets, static ones and finished ones stay.
  bool is_evicted_by_drain() const { return !finished && !mirror && workload.kind != "DaemonSet"; }
  /// It is young, and nothing says that it will not become ready.
  bool is_starting(Time now) const;

  WorkloadId workload;
  std::string name, uid, node;
  Json labels;
  Time created;
  bool terminating, finished, mirror;
  bool ready;          ///< and not terminating
  bool unschedulable;  ///< no node has room for it, even by preemption
  bool failing;        ///< a container has exited, or cannot be created
  std::string trouble;

  Json constraints;  ///< nodeSelector, affinity and tolerations
  ResourceAmounts requests;
  std::vector<std::string> host_ports, claims, empty_dirs;
  bool writes_to_host = false;  ///< through a hostPath volume
};

/// Whether the labels meet a LabelSelector. An empty one matches all, and null none.
bool selects(const Json& selector, const Json& labels);
/// Whether they meet each of a list of {key, operator, values}.
bool meets_all(const Json& requirements, const Json& labels);

}  // namespace kcluster
