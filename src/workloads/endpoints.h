#pragma once
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/json.h"
#include "http/http.h"
#include "kube/client.h"

/// Whether a pod that is evicted now would leave its Services before it stops. The controller
/// manager has to take it out of the EndpointSlices, and each kube-proxy has to see that. After a
/// restart of the control plane both are behind for a while, although all health checks pass.
namespace kcluster {

/// For a cordoned Node; nullopt: they are working. A restarted controller manager first waits 15 s
/// for the old lease to expire. Its reaction to the cordon, a taint, shows that this is over.
std::optional<std::string> idle_controllers(const Json& node);

/// The same for a node whose taint is older than the drain, and so proves nothing. nullopt: the
/// controller manager has renewed its lease between the calls, or there is none to read. `renewals`
/// collects the times that the calls have seen.
std::optional<std::string> unrenewed_lease(const Client& api, std::set<std::string>& renewals);

/// How many clients watch EndpointSlices, by an API server's metrics.
std::size_t endpoint_watchers(std::string_view metrics);
/// The same for that server; 0 if it does not show its metrics.
std::size_t endpoint_watchers(const Http& server);

}  // namespace kcluster
