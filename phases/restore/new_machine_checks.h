#pragma once
#include <string>
#include <vector>

#include "phases/restore/new_machine_plan.h"

/// What `etcd restore --pki` checks before its first change, and what it checks at its end.
namespace kcluster {

/// The checks of init that are about the machine, and whether the endpoint's name will resolve.
/// They see the machine as the restore will leave it, except for those that look for leftovers.
void check_new_machine(const NewMachinePlan& plan, const Ports& ports);

/// Throws Error unless the external etcd that those files name has the backup's cluster. No flag
/// skips this: an API server would fill an empty etcd, and it would look like a cluster.
void require_cluster_in_external_etcd(const NewMachinePlan& plan, const Files& files,
                                      const Ports& ports);
/// Whether the name of such an etcd only resolves once /etc/hosts is restored.
bool external_etcd_awaits_hosts(const NewMachinePlan& plan, const Files& files);

/// Waits until an API server of the cluster answers at the endpoint of admin.conf.
void await_endpoint(const NewMachinePlan& plan, const Ports& ports);

/// Throws Error unless the API server has the backup's cluster, the kubelet reports to it, and the
/// control plane runs with the arguments of its manifests. Returns a sentence for everything else
/// that does not run as it was archived.
std::vector<std::string> verify_restored_node(const NewMachinePlan& plan, const Ports& ports);

}  // namespace kcluster
