#include "phases/network/pod_network.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/timeout_remedy.h"
#include "kube/objects.h"
#include "kube/rollout.h"
#include "kube/server_side.h"
#include "kube/webhooks.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "phases/network/address_check.h"
#include "phases/network/bridge.h"
#include "phases/network/firewall.h"
#include "phases/network/first_dns.h"
#include "phases/network/named_network.h"

namespace kcluster {
namespace {

/// Only a group with a dot can be that of a custom resource; any other unknown kind is a mistake.
bool must_wait(const Json& object, const Client& api) {
  const auto version = string_in(object, "/apiVersion");
  return version.find('.') != version.npos && !api.knows(version, string_in(object, "/kind"));
}

/// A network's own pods use the host's network; the others only wait for them.
std::vector<Finding> troubled_network_pods(const Client& api, const LogTail& logs, Time now) {
  constexpr std::size_t kMost = 5;
  std::vector<Json> pods;
  api.for_each("/api/v1/pods", [&](const Json& pod) {
    if (value_in(pod, "/spec/hostNetwork") == true) pods.push_back(pod);
  });
  std::vector<Finding> found;
  for (const auto& pod : pods) {
    const auto finding = is_network_agent(pod) || !pod_trouble(pod).empty()
                             ? network_pod_finding(pod, api, logs, now)
                             : std::nullopt;
    const auto trouble =
        finding && finding->weight == Finding::Weight::error ? finding->what : pod_trouble(pod);
    if (trouble.empty()) continue;
    const auto space = string_in(pod, "/metadata/namespace"),
               name = string_in(pod, "/metadata/name");
    found.push_back({Finding::Weight::error, space + "/" + name, "", trouble,
                     "kubectl describe pod -n " + space + " " + name});
    if (found.size() == kMost) break;
  }
  return found;
}

void install_manifests(const PodNetworkPlan& plan, Client& api, const Clock& clock,
                       const LogTail& logs, const Tell& sink) {
  try {
    apply_objects(plan.manifests, kFieldManager, plan.limit, api, clock, sink);
    if (plan.limit == Duration::zero()) return;
    if (plan.moves_to)
      await_release(*plan.moves_to, std::chrono::duration_cast<Millis>(plan.limit), api, clock);
    await_pod_address(plan, api, clock);
  } catch (Error& error) {
    if (!lacks_specific_remedy(error)) throw;
    if (const auto pods = attempt([&] { return troubled_network_pods(api, logs, clock.now()); }))
      error.findings = *pods;
    error.remedy =
        "check that all manifests of the network are named and that its pods start (kubectl get "
        "pods --all-namespaces), then run the same command again";
    throw;
  }
}

}  // namespace

int apply_rank(const Json& object) {
  const auto kind = object.value("kind", "");
  return kind == "CustomResourceDefinition" ? 0 : kind == "Namespace" ? 1 : 2;
}

void apply_objects(const std::vector<NetworkManifest>& manifests, const std::string& manager,
                   Duration limit, Client& api, const Clock& clock, const Tell& sink) {
  std::vector<const Json*> objects, waiting;
  for (const auto& manifest : manifests)
    for (const auto& object : manifest.objects) objects.push_back(&object);
  std::ranges::stable_sort(objects, {}, [](const Json* object) { return apply_rank(*object); });
  for (const auto* object : objects)
    must_wait(*object, api) ? waiting.push_back(object) : api.apply(*object, manager);
  for (const auto* object : waiting) {
    if (limit == Duration::zero()) {
      tell(sink, {Event::Kind::notice, object_title(*object),
                  "would be applied once the cluster serves its kind"});
      continue;
    }
    await_written(
        api, clock,
        "the kind " + string_in(*object, "/kind") + " of " + string_in(*object, "/apiVersion"),
        std::chrono::duration_cast<Millis>(limit), [&]() -> std::optional<std::string> {
          if (!must_wait(*object, api)) return std::nullopt;
          return "no CustomResourceDefinition provides it yet";
        });
    api.apply(*object, manager);
  }
}

void pod_network(const PodNetworkPlan& plan, Client& api, Ports& ports, const LogTail& logs) {
  const auto& clock = ports.clock;
  if (plan.kind == PodNetworkPlan::Kind::bridge) {
    const bool first = !ports.files.look(paths::cni_config);
    const auto firewall = settle_firewall(plan, api, ports);
    share_bridge(plan.pod_subnet, api, {plan.vxlan_port, plan.tunnel_offload}, firewall);
    if (has_firewall(api))
      install_firewall(plan.pod_subnet, plan.firewall.service_subnet, api);
    else if (!is_firewall_missing(api))
      uninstall_firewall(api);
    if (first) let_proxy_start_first(api, ports.http, clock);
    bridge_network(plan.bridge, api, ports.files, ports.system, clock, ports.tell);
    if (first) hasten_dns(api, clock);
  }
  if (plan.kind == PodNetworkPlan::Kind::manifest)
    install_manifests(plan, api, clock, logs ? logs : logs_in(ports.files), ports.tell);
}

Json network_receipt(const PodNetwork& network) {
  std::vector<std::string> digests;
  for (const auto& manifest : network.manifests) digests.push_back("sha256:" + manifest.sha256);
  return config_map(
      names::kube_system, "kcluster-apply",
      {{"podNetwork", network.release ? release_receipt(*network.release) : join(digests, ",")}});
}

}  // namespace kcluster
