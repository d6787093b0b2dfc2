#pragma once
#include <string>
#include <vector>

#include "kube/client.h"

namespace kcluster {

/// Running pods that got a service account token and the CA bundle before `since` (RFC 3339, UTC):
/// their processes may never read either again. Returns each as "namespace/name".
std::vector<std::string> stale_pods(const std::string& since, const Client& api);

enum class RestartScope { all, kube_proxy_and_coredns };

/// Evicts those that a controller replaces, within their disruption budgets: one pod of a
/// controller at a time, and the next when as many are ready as before. kube-proxy goes first.
/// Throws Error after `limit` without progress.
void restart_stale_pods(const std::string& since, Millis limit, Client& api, const Clock& clock,
                        RestartScope scope = RestartScope::all);

}  // namespace kcluster
