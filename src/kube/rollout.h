#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/json.h"
#include "kube/client.h"

namespace kcluster {

/// Why a pod does not run; "" if it does.
std::string pod_trouble(const Json& pod);

/// Those that the labels of a selector match, in the namespace of its owner.
std::vector<Json> pods_matching(const Json& labels, const Json& owner, const Client& api);

/// What its controller last said when it failed to create a pod; "": nothing.
std::string why_no_pod_is_created(const Json& live, const Client& api);

/// Whether objects of its kind take time to become ready: workloads, CRDs and API services.
bool has_rollout(const Json& object);

/// What such an object still lacks in the cluster, with one of its pods that is not ready; nullopt:
/// it is ready, or paused by its manifest. Throws Error if it can never become ready.
std::optional<std::string> unfinished_rollout(const Json& object, const Client& api);

/// Whether a workload that is not ready is as ready as this cluster allows: its new pods run, but
/// for up to maxUnavailable that fit no node or whose node is down.
bool is_within_max_unavailable(const Json& object, const Client& api);

/// Whether it is a Job that has completed or failed.
bool is_finished_job(const Json& live);

}  // namespace kcluster
