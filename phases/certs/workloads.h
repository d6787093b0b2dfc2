#pragma once
#include <string>
#include <vector>

#include "kube/client.h"

namespace kcluster {

/// Running pods that got a service account token and the CA bundle before `since` (RFC 3339, UTC):
/// their processes may never read either again.
std::vector<Json> stale_pods(const std::string& since, const Client& api);

/// "namespace/name"
std::string pod_title(const Json& pod);

enum class RestartScope { all, kube_proxy_and_coredns };

/// Evicts those that a controller replaces, within their disruption budgets: one pod of a
/// controller at a time, and the next when as many are ready as before. kube-proxy goes first.
/// Throws Error after `limit` without progress.
void restart_stale_pods(const std::string& since, Millis limit, Client& api, const Clock& clock,
                        RestartScope scope = RestartScope::all);

}  // namespace kcluster
