#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "observe/examine_parts.h"
#include "observe/tracked_objects.h"
#include "status/core_objects.h"
#include "status/pending_pods.h"
#include "status/pod_network.h"

namespace kcluster {
namespace {

std::vector<std::string> network_agents_on(const std::string& node, const Client& api) {
  std::vector<std::string> names;
  for (const auto& pod : api.list("/api/v1/pods?fieldSelector=spec.nodeName%3D" + node))
    if (is_network_agent(pod)) names.push_back(string_in(pod, "/metadata/name"));
  return names;
}

void look_at_services(const Client& api, Examination::Workloads& seen) {
  for (const auto& each : api.list("/api/v1/namespaces/kube-system/services")) {
    seen.system_service_addresses.push_back(string_in(each, "/spec/clusterIP"));
    if (string_in(each, "/metadata/name") == "kube-dns")
      seen.dns_address = seen.system_service_addresses.back();
  }
}

}  // namespace

// The other requests say why the API server does not answer these.
Examination::Workloads examine_workloads(const Client& api, Examination::Role role,
                                         const std::string& node, Time now) {
  const bool sees_all = role == Examination::Role::control_plane;
  Examination::Workloads seen;
  attempt([&] {
    auto pending = pending_pods(sees_all ? "" : node, api, now);
    seen.pods_without_sandbox = std::move(pending.without_sandbox);
    seen.unscheduled_pods = std::move(pending.unscheduled);
    seen.pending_pods = std::move(pending.others);
    seen.network_agents = network_agents_on(node, api);
    look_at_services(api, seen);
    if (!sees_all) return;
    seen.no_schedulable_node = no_schedulable_node(api);
    for (const auto& each : missing_objects(api)) seen.missing_objects.push_back(each.finding());
    seen.dns_scaled_to_zero = dns_scaled_to_zero(api);
    seen.broken_addons = broken_addons(api);
    seen.objects = tracked_objects(api);
  });
  return seen;
}

}  // namespace kcluster
