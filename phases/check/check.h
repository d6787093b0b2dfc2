#pragma once
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "diagnosis/check_evidence.h"
#include "diagnosis/health_finding.h"
#include "workflow/runner.h"

namespace kcluster {

/// How a check reaches the cluster and its nodes: from one of them, or from all over ssh.
struct CheckAccess {
  /// The API server as an administrator, with that timeout for a request.
  std::function<std::shared_ptr<Http>(Millis)> api;
  std::set<std::string> probing;  ///< the nodes for which the two functions work
  /// run_probes() and describe_network() on that node (phases/check/on_node.h), from many threads.
  std::function<NodeProbes(const std::string& node, const NodeProbes&)> probe;
  std::function<NodeNetwork(const std::string& node, const std::string& address,
                            const std::vector<std::string>& destinations)>
      describe;
  std::set<std::string> only = {};  ///< the nodes to check; empty: all
  /// served_certificate_findings(), on a node (status/findings/served_certificates.h).
  std::function<HealthFindings()> certificates = [] { return HealthFindings(); };
  /// Workloads may have no node meanwhile, so webhooks and a DNS without pods are left out.
  bool is_during_drain = false;
};

/// A new name for the objects of one run (phases/check/objects.h).
std::string new_check_run();

/// Tries what users will do next, and repeats what fails for as long as `timeout`. Pods have that
/// long to start, and at least a minute. The caller removes the run's objects.
CheckEvidence check_cluster(const std::string& run, const CheckAccess& access, Millis timeout,
                            const Clock& clock);

/// `kcluster check` on a node: all nodes are checked, and the network from this one.
CheckEvidence check_from_this_node(const std::string& kubeconfig, Millis timeout, Runner& runner);

}  // namespace kcluster
