#include "workloads/endpoints.h"

#include <algorithm>
#include <cstdlib>

#include "base/json_in.h"
#include "base/text.h"

namespace kcluster {

std::optional<std::string> idle_controllers(const Json& node) {
  const auto marks_cordon = [](const Json& taint) {
    return string_in(taint, "/key") == "node.kubernetes.io/unschedulable";
  };
  if (std::ranges::any_of(list_in(node, "/spec/taints"), marks_cordon)) return std::nullopt;
  return "it has not reacted to the cordon";
}

std::optional<std::string> unrenewed_lease(const Client& api, std::set<std::string>& renewals) {
  constexpr const char* kLease =
      "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager";
  // The first change may be the takeover, after which the controllers have yet to start.
  constexpr std::size_t kEnough = 3;
  if (api.look(kLease) != Presence::present) return std::nullopt;
  renewals.insert(string_in(api.get(kLease).value_or(Json()), "/spec/renewTime"));
  if (renewals.size() >= kEnough) return std::nullopt;
  return "it has not renewed its lease";
}

std::size_t endpoint_watchers(std::string_view metrics) {
  std::size_t count = 0;
  for (const auto& line : split(metrics, '\n'))
    if (line.starts_with("apiserver_longrunning_requests{") &&
        line.find(R"(resource="endpointslices")") != std::string::npos &&
        line.find(R"(verb="WATCH")") != std::string::npos)
      count += std::strtoul(line.substr(line.rfind('}') + 1).c_str(), nullptr, 10);
  return count;
}

std::size_t endpoint_watchers(const Http& server) {
  const auto response = server.get("/metrics");
  return response.ok() ? endpoint_watchers(response.body) : 0;
}

}  // namespace kcluster
