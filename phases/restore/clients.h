#pragma once
#include <string>

#include "base/event.h"
#include "kube/client.h"

namespace kcluster {

/// Restarts the workloads in kube-system that use the API, as `kubectl rollout restart` does, and
/// warns with the commands that restart those of other namespaces. `why` says why they need it. A
/// second call with the same `id` restarts nothing.
void restart_api_clients(const std::string& id, const std::string& why, Client& api,
                         const Tell& tell);

}  // namespace kcluster
