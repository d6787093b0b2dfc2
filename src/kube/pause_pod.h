#pragma once
#include <optional>
#include <string>

#include "kube/client.h"

namespace kcluster {

/// A pod in kube-system that only holds an address. It suits the restricted Pod Security level.
/// After an interruption its deadline ends it, so that it blocks no drain.
Json pause_pod(const std::string& name, const std::string& node, const std::string& image,
               Seconds deadline);

/// The newest warning event of a pod.
std::optional<std::string> last_warning(const Json& pod, const Client& api);

/// Runs `/pause -v` in that pod as `kubectl exec` would. Returns why no stream reached its
/// container;
/// "" if one did, or if the cluster's policy forbids exec. Throws as Http does.
std::string exec_error(const std::string& pod, Http& api);

}  // namespace kcluster
