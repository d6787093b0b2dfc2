#include "status/findings/requests.h"

#include <algorithm>
#include <future>

#include "base/json_in.h"
#include "base/shell.h"
#include "kube/webhooks.h"
#include "status/absent_machines.h"
#include "status/cluster_faults.h"
#include "status/core_objects.h"
#include "status/deferred_addons.h"
#include "status/kube_proxy.h"
#include "status/leftovers.h"
#include "status/pending_pods.h"
#include "status/pod_network.h"
#include "workloads/redundancy.h"

namespace kcluster {
namespace {

using Severity = HealthFinding::Severity;

void add(const char* name, const std::optional<Finding>& found, HealthFindings& findings) {
  if (found) findings.push_back(health_finding(name, *found));
}

void add_warnings(const char* name, const std::vector<std::string>& texts,
                  HealthFindings& findings) {
  for (const auto& text : texts) findings.push_back({Severity::warning, name, "", "", text});
}

/// A warning here is about something that is still starting.
void add_unless_starting(const char* name, const std::vector<Finding>& found, RequestSide& side) {
  for (const auto& each : found)
    if (each.weight == Finding::Weight::error)
      add(name, each, side.findings);
    else
      side.late.push_back(each.what);
}

void add_as_warning(const char* name, std::optional<Finding> found, HealthFindings& findings) {
  if (found) found->weight = Finding::Weight::warning;
  add(name, found, findings);
}

void try_pod_network(const Client& api, const Http& http, Time now, RequestSide& side) {
  const auto network = attempt([&] { return look_at_pod_network(api, logs_through(http), now); });
  if (network.silence) side.late.push_back("the pod network: " + network.why);
  attempt([&] { add_as_warning("tunnel-offload", tunnel_without_offload(api), side.findings); });
  if (!network) return;
  add_unless_starting("network-pod", network->findings, side);
  side.lacks_firewall = network->lacks_firewall;
  attempt([&] {
    add_as_warning("policies-ignored", unenforced_policies(*network, api), side.findings);
  });
}

/// In a cluster with more pods than one page has, only CoreDNS is looked at.
void find_confined_workloads(const Client& api, RequestSide& side) {
  const auto page = api.get("/api/v1/pods?limit=500").value_or(Json());
  const auto& items = list_in(page, "/items");
  const auto pods = string_in(page, "/metadata/continue").empty()
                        ? std::vector<PodSummary>(items.begin(), items.end())
                        : dns_pods(api);
  for (const auto& [node, workloads] : confined_workloads(pods))
    for (const auto& each : workloads) {
      auto& names = side.confined[node];
      if (each == kCoreDns)
        names.emplace(names.begin(), "cluster DNS");
      else
        names.push_back(each.title());
    }
  if (const auto pod = crowded_dns_pod(api))
    side.findings.push_back(
        {Severity::warning,
         "dns-on-one-node",
         "",
         "",
         "all pods of CoreDNS run on " + pod->node,
         {"to move one", "kubectl -n kube-system delete pod " + shell_word(pod->name)}});
}

void add_proxy_server(const SeenProxyServer& proxy, RequestSide& side) {
  add("proxy-server", proxy.fault, side.findings);
  if (proxy.only_server.empty()) return;
  auto& lost = side.confined[proxy.only_server];
  lost.emplace(lost.begin(), "Service updates (kube-proxy knows no other API server)");
}

HealthFindings findings_of_objects(const Client& api) {
  HealthFindings found;
  attempt([&] {
    for (const auto& each : cluster_leftovers(api))
      add(each.name == "rehearsal" ? "held-workloads" : "suspended-webhooks", each, found);
  });
  attempt([&] {
    for (const auto& each : core_object_faults(api)) add("addon-broken", each, found);
  });
  attempt([&] {
    for (const auto& each : failing_addon_pods(api)) add("pods", each, found);
  });
  attempt([&] { add("no-schedulable-node", no_schedulable_node(api), found); });
  attempt([&] { add_warnings("machine-behind", absent_machine_warnings(api), found); });
  attempt([&] { add_warnings("addon-deferred", deferred_addon_warnings(api), found); });
  return found;
}

HealthFindings findings_of_webhooks(const Client& api, const Http& http) {
  HealthFindings found;
  attempt([&] {
    for (const auto& hook : unreachable_webhooks(api, http))
      if (hook.concerns_cluster)
        found.push_back(
            {Severity::problem,
             "webhook",
             hook.kind + "/" + hook.name,
             "",
             hook.what(),
             {"restore its pods; until then, save and delete the configuration", hook.removal()}});
  });
  return found;
}

RequestSide refusal_of_administrator(const StatusQuery& query, const ApiStatus& seen,
                                     const TimeLeft& time) {
  RequestSide side;
  if (!query.cluster || seen.endpoint.empty()) return side;
  attempt([&] {
    const Client api(query.http(responding_server(query, seen, time)));
    add("admin-forbidden", forbidden_administrator(*query.cluster, api), side.findings);
  });
  return side;
}

}  // namespace

Endpoint responding_server(const StatusQuery& query, const ApiStatus& seen, const TimeLeft& time) {
  auto server = endpoint(query.cluster.value());
  server.url = seen.endpoint;
  server.timeout = time.left();
  return server;
}

RequestSide try_requests(const StatusQuery& query, const ApiStatus& seen, const TimeLeft& time) {
  if (!query.try_requests) return {};
  if (!seen.all_nodes) return refusal_of_administrator(query, seen, time);
  const auto server = responding_server(query, seen, time);
  const auto http = query.http(server);
  const Client api(http);
  const auto now = query.clock.now();
  const auto in_thread = std::launch::async;
  auto asked = std::async(in_thread, [&] { return try_kubelets(seen.nodes, *http, time); });
  auto hooks = std::async(in_thread, [&] { return findings_of_webhooks(api, *http); });
  auto objects = std::async(in_thread, [&] { return findings_of_objects(api); });
  auto proxy = std::async(
      in_thread, [&] { return attempt([&] { return look_at_proxy_server(api, server, query); }); });
  RequestSide side;
  attempt([&] { add_unless_starting("aggregated-api", unavailable_apis(api, now), side); });
  try_pod_network(api, *http, now, side);
  if (seen.nodes.size() > 1) attempt([&] { find_confined_workloads(api, side); });
  attempt([&] { side.local_path = look_at_local_path(api, now); });
  if (side.local_path) add_warnings("deleted-volumes", side.local_path->warnings, side.findings);
  if (const auto seen_proxy = proxy.get()) add_proxy_server(*seen_proxy, side);
  const auto kubelets = asked.get();
  for (const auto& fault : kubelets.faults) add("kubelet-access", fault, side.findings);
  for (const auto& node : kubelets.late)
    side.late.push_back("the kubelet of " + node +
                        ", through the API server: " + not_answered_in(server.timeout));
  for (const auto& part : {hooks.get(), objects.get()})
    side.findings.insert(side.findings.end(), part.begin(), part.end());
  return side;
}

}  // namespace kcluster
