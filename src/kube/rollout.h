#pragma once
#include <optional>
#include <string>

#include "base/json.h"
#include "kube/client.h"

namespace kcluster {

/// Why a pod does not run; "" if it does.
std::string pod_trouble(const Json& pod);

/// Whether objects of its kind take time to become ready: workloads, CRDs and API services.
bool has_rollout(const Json& object);

/// What such an object still lacks in the cluster, with one of its pods that is not ready; nullopt:
/// it is ready. Throws Error for a Job that has failed.
std::optional<std::string> unfinished_rollout(const Json& object, const Client& api);

}  // namespace kcluster
