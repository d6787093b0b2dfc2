#pragma once
#include <string>
#include <vector>

#include "kube/client.h"
#include "workloads/pods.h"

/// An upgrade may leave kube-proxy and CoreDNS to a later step. A ConfigMap then has the tags that
/// they were left at, which tells them from a version that the user has chosen.
namespace kcluster {

/// Of the image that it runs; "": the cluster has no such workload.
std::string addon_tag(const WorkloadId& addon, const Client& api);

/// Does nothing for one that the cluster does not have.
void note_deferred_addon(const WorkloadId& addon, Client& api);
void forget_deferred_addon(const WorkloadId& addon, Client& api);

/// Those that still run what they were left at, such as "kube-proxy v1.31.4". None with credentials
/// that may not read the note.
std::vector<std::string> deferred_addons(const Client& api);

/// For `status`: one sentence, or none.
std::vector<std::string> deferred_addon_warnings(const Client& api);

}  // namespace kcluster
