#include "status/cluster_faults.h"

#include <fmt/format.h>
#include <algorithm>
#include <map>

#include "base/json_in.h"
#include "base/parallel.h"
#include "base/shell.h"
#include "base/text.h"
#include "kube/rollout.h"
#include "kubernetes/readiness.h"
#include "kubernetes/remedy_commands.h"
#include "status/pod_network.h"

namespace kcluster {
namespace {

constexpr std::size_t kKubeletsTried = 16;

/// The API server's own refusals are a Status; those of the kubelet are plain text.
std::string proxy_error(const Response& response) {
  constexpr int kUnauthorized = 401, kForbidden = 403;
  const auto body = parse_json(response.body);
  auto message = string_in(body, "/message");
  if (message.find("error trying to reach service") != message.npos) return message;
  const bool denied = response.status == kUnauthorized || response.status == kForbidden;
  return denied && !body.is_object() ? std::string(trim(response.body.substr(0, 200))) : "";
}

bool has_starting_pods(const Json& api_service, const Client& api, Time now) {
  const auto name = string_in(api_service, "/spec/service/name");
  if (name.empty()) return false;
  const auto service = api.get(fmt::format("/api/v1/namespaces/{}/services/{}",
                                           string_in(api_service, "/spec/service/namespace"), name))
                           .value_or(Json());
  return std::ranges::any_of(
      pods_matching(value_in(service, "/spec/selector"), service, api),
      [&](const Json& pod) { return !readiness(pod).ready && is_starting(pod, now); });
}

}  // namespace

std::vector<Finding> shared_addresses(const std::vector<NodeStatus>& nodes) {
  std::map<std::string, std::vector<std::string>> by_address;
  for (const auto& node : nodes)
    if (node.ready && !node.address.empty()) by_address[node.address].push_back(node.name);
  std::vector<Finding> faults;
  for (const auto& [address, names] : by_address)
    if (names.size() > 1)
      faults.push_back(
          {Finding::Weight::error, "address", "",
           fmt::format("{} are all registered with the address {}, so logs, exec and pod traffic "
                       "go to the wrong machine",
                       join(names, ", "), address),
           "on each of them, with the address at which the others reach it: `kcluster "
           "reconfigure address ADDRESS`"});
  return faults;
}

bool has_own_address(const Json& pod) {
  return value_in(pod, "/spec/hostNetwork") != true && !string_in(pod, "/status/podIP").empty() &&
         value_in(pod, "/metadata/deletionTimestamp").is_null();
}

// The status of a pod that is not ready may be out of date, as on a node that is down.
std::vector<Finding> shared_pod_addresses(const Client& api) {
  std::map<std::string, std::vector<std::string>> by_address;
  api.for_each("/api/v1/pods?fieldSelector=status.phase%3DRunning", [&](const Json& pod) {
    if (has_own_address(pod) && readiness(pod).ready)
      by_address[string_in(pod, "/status/podIP")].push_back(string_in(pod, "/metadata/namespace") +
                                                            "/" + string_in(pod, "/metadata/name"));
  });
  std::vector<Finding> faults;
  for (const auto& [address, pods] : by_address)
    if (pods.size() > 1)
      faults.push_back({Finding::Weight::error, "pod address", "",
                        fmt::format("the pods {} all have the address {}, so one gets the others' "
                                    "traffic; a restore can cause that",
                                    join(pods, ", "), address),
                        "recreate them, the oldest first: `kubectl -n NAMESPACE delete pod NAME`"});
  return faults;
}

std::vector<Finding> unavailable_apis(const Client& api, Time now) {
  std::vector<Finding> faults;
  for (const auto& each : api.list("/apis/apiregistration.k8s.io/v1/apiservices")) {
    const auto* available = of_type(list_in(each, "/status/conditions"), "Available");
    if (!available || string_in(*available, "/status") == "True") continue;
    const auto name = string_in(each, "/metadata/name");
    if (has_starting_pods(each, api, now)) {
      faults.push_back({Finding::Weight::warning, "aggregated API", "",
                        "the pods of the aggregated API " + name + " are still starting",
                        "wait until they are ready"});
      continue;
    }
    faults.push_back(
        {Finding::Weight::error, "aggregated API", "",
         fmt::format("the aggregated API {} is not available: {}", name,
                     string_in(*available, "/message")),
         fmt::format("restore the pods of the Service {}/{}; if they were removed for good: "
                     "`kubectl delete apiservice {}`",
                     string_in(each, "/spec/service/namespace"),
                     string_in(each, "/spec/service/name"), shell_quoted(name))});
  }
  return faults;
}

TriedKubelets try_kubelets(std::vector<NodeStatus> nodes, const Http& api, const TimeLeft& time) {
  std::erase_if(nodes, [](const NodeStatus& node) { return !node.ready; });
  const auto count = std::min(nodes.size(), kKubeletsTried);
  const auto name = [&](std::size_t i) { return nodes[i * nodes.size() / count].name; };
  std::vector<TimedAttempt<std::string>> errors(count);
  const auto has_failed = [](const auto& error) { return error && !error->empty(); };
  bool first = true;
  ask_again(
      time,
      [&] {
        in_parallel(count, count, [&](std::size_t i) {
          if (first || has_failed(errors[i]))
            errors[i] = attempt_in_time([&] {
              return proxy_error(api.get("/api/v1/nodes/" + name(i) + "/proxy/healthz"));
            });
        });
        first = false;
        return std::ranges::none_of(errors, has_failed);
      },
      std::identity());
  TriedKubelets tried;
  for (std::size_t i = 0; i < count; ++i) {
    if (errors[i].late) tried.late.push_back(name(i));
    if (has_failed(errors[i]))
      tried.faults.push_back(
          {Finding::Weight::error, "kubelet", name(i),
           fmt::format("the API server cannot reach the kubelet of {}, so logs and exec fail: {}",
                       name(i), *errors[i]),
           fmt::format("`{}` names the cause", remedy_commands::check)});
  }
  return tried;
}

}  // namespace kcluster
