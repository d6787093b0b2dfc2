#include "status/cluster_status.h"

#include <algorithm>
#include <future>

#include "base/json_in.h"
#include "base/timed_out.h"
#include "kube/kubelet_access.h"
#include "kube/webhooks.h"
#include "kubernetes/paths.h"
#include "status/absent_machines.h"
#include "status/core_objects.h"
#include "status/deferred_addons.h"
#include "status/api_status.h"
#include "status/certificates.h"
#include "status/cluster_faults.h"
#include "status/components.h"
#include "status/kube_proxy.h"
#include "status/leftovers.h"
#include "status/pending_pods.h"
#include "status/pod_network.h"
#include "status/saved_changes.h"
#include "status/time_left.h"
#include "workloads/redundancy.h"

namespace kcluster {
namespace {

/// This node's name in its cluster; a machine that is in none has no name there.
std::optional<std::string> own_name(const Files& files) {
  return attempt([&] { return kubelet_access(files).node; }).value;
}

/// Nodes in their order, components in theirs.
void arrange(ClusterStatus& status, const ApiStatus& api) {
  for (auto& each : status.components) {
    const auto leader = api.leaders.find(each.name);
    each.leads = leader != api.leaders.end() && leader->second == each.node;
  }
  std::stable_sort(status.components.begin(), status.components.end(),
                   [](const auto& a, const auto& b) {
                     return std::tie(a.node, a.name) < std::tie(b.node, b.name);
                   });
}

/// A pod's word is its kubelet's: of a node that is gone, or whose kubelet has fallen silent, it is
/// what was true once.
void doubt_old_words(const std::vector<NodeStatus>& nodes, std::vector<ComponentStatus>& all) {
  if (nodes.empty()) return;  // they were not seen
  for (auto& each : all) {
    if (each.evidence != ComponentStatus::Evidence::pod) continue;
    const auto node = std::find_if(nodes.begin(), nodes.end(), [&](const NodeStatus& other) {
      return other.name == each.node;
    });
    const bool gone = node == nodes.end();
    if (!gone && !node->silent) continue;
    each.well = false;
    each.why = gone ? "its node is no longer in the cluster"
                    : "unknown: its node's kubelet has stopped reporting";
  }
}

struct EtcdSide {
  std::optional<EtcdHealth> health;
  std::string fault;
  bool late = false;
};

EtcdSide look_at_etcd(const StatusQuery& query) {
  if (!query.open_etcd) return {};
  const TimeLeft time(query.clock, query.patience);
  const auto seen = settled_health(time, query.open_etcd);
  return {seen.value, seen.late ? not_answered_in(time.passed()) : seen.why, seen.late};
}

void take(const EtcdSide& etcd, ClusterStatus& status) {
  status.etcd = etcd.health;
  if (etcd.fault.empty()) return;
  status.unseen.push_back("etcd: " + etcd.fault);
  if (etcd.late)
    status.late.push_back(status.unseen.back());
  else
    status.etcd_fault = etcd.fault;
}

void look_at_backup(const Files& files, ClusterStatus& status) {
  const auto noted = attempt([&] { return last_backup(files); });
  if (noted)
    status.backup = *noted;
  else
    status.unseen.push_back("the last backup: " + noted.why);
  status.changes_reach = saved_changes(files).value_or(SavedChanges()).reached;
  if (!status.backup || !status.backup->file.starts_with('/')) return;
  if (status.backup->file.starts_with(std::string(paths::agent_cache) + "/"))
    return;  // `etcd backup -f` has fetched it
  const auto missing = attempt([&] { return !files.look(status.backup->file); });
  status.backup_gone = missing && *missing;
}

struct ApiSide {
  ApiStatus api;
  std::vector<ComponentStatus> others;
};

ApiSide look_at_api(const StatusQuery& query, const std::optional<std::string>& named,
                    const std::string& node) {
  const TimeLeft time(query.clock, query.patience);
  auto api = ask_api(query, named);
  auto rest = query;
  rest.patience = time.left();
  auto others = other_components(rest, node, api.pods);
  return {std::move(api), std::move(others)};
}

void take(const ApiSide& side, ClusterStatus& status) {
  const auto& api = side.api;
  const auto append = [](auto& to, const auto& from) {
    to.insert(to.end(), from.begin(), from.end());
  };
  append(status.components, side.others);
  append(status.unseen, api.unseen);
  append(status.late, api.late);
  status.api_fault = api.fault;
  status.version = api.version;
  status.endpoint = api.endpoint;
  status.nodes = api.nodes;
  status.tokens = api.tokens;
}

struct RequestSide {
  std::vector<std::string> faults, late, warnings;
  std::map<std::string, std::vector<std::string>> confined;
  std::optional<LocalPathStatus> local_path;
  bool lacks_firewall = false;

  /// A warning here is about something that is still starting.
  void add(const std::vector<Finding>& findings) {
    for (const auto& each : findings)
      (each.weight == Finding::Weight::error ? faults : late).push_back(each.what);
  }
};

void try_pod_network(const Client& api, const Http& http, Time now, RequestSide& side) {
  const auto network = attempt([&] { return look_at_pod_network(api, logs_through(http), now); });
  if (network.silence) side.late.push_back("the pod network: " + network.why);
  if (const auto found = attempt([&] { return tunnel_without_offload(api); }); found && *found)
    side.warnings.push_back((*found)->what + "; " + (*found)->remedy);
  if (!network) return;
  side.add(network->findings);
  side.lacks_firewall = network->lacks_firewall;
  if (const auto found = attempt([&] { return unenforced_policies(*network, api); }); found && *found)
    side.warnings.push_back((*found)->what + "; " + (*found)->remedy);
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
    side.warnings.push_back("all pods of CoreDNS run on " + pod->node +
                            "; to move one: kubectl -n kube-system delete pod " + pod->name);
}

void add_proxy_server(const SeenProxyServer& proxy, RequestSide& side) {
  if (proxy.fault) side.faults.push_back(proxy.fault->what + "; " + proxy.fault->remedy);
  if (proxy.only_server.empty()) return;
  auto& lost = side.confined[proxy.only_server];
  lost.emplace(lost.begin(), "Service updates (kube-proxy knows no other API server)");
}

std::vector<Finding> workload_findings(const Client& api) {
  auto found =
      attempt([&] { return core_object_faults(api); }).value.value_or(std::vector<Finding>{});
  attempt([&] { std::ranges::move(failing_addon_pods(api), std::back_inserter(found)); });
  if (const auto full = attempt([&] { return no_schedulable_node(api); }); full && *full)
    found.push_back(**full);
  return found;
}

RequestSide refusal_of_administrator(const StatusQuery& query, const ApiStatus& seen,
                                     const TimeLeft& time) {
  RequestSide side;
  if (!query.cluster || seen.endpoint.empty()) return side;
  auto server = endpoint(*query.cluster);
  server.url = seen.endpoint;
  server.timeout = time.left();
  attempt([&] {
    if (const auto refusal = forbidden_administrator(*query.cluster, Client(query.http(server))))
      side.faults.push_back(refusal->what + "; " + refusal->remedy);
  });
  return side;
}

/// What the user may not read is left out.
RequestSide try_requests(const StatusQuery& query, const ApiStatus& seen, const TimeLeft& time) {
  if (!query.try_requests) return {};
  if (!seen.all_nodes) return refusal_of_administrator(query, seen, time);
  auto server = endpoint(*query.cluster);
  server.url = seen.endpoint;
  server.timeout = time.left();
  const auto http = query.http(server);
  const Client api(http);
  auto asked =
      std::async(std::launch::async, [&] { return try_kubelets(seen.nodes, *http, time); });
  auto hooks = std::async(std::launch::async, [&] {
    return attempt([&] { return unreachable_webhooks(api, *http); });
  });
  auto leftovers = std::async(std::launch::async, [&] { return attempt([&] { return cluster_leftovers(api); }); });
  auto proxy = std::async(std::launch::async, [&] {
    return attempt([&] { return look_at_proxy_server(api, server, query); });
  });
  auto workloads = std::async(std::launch::async, [&] { return workload_findings(api); });
  const auto apis = attempt([&] { return unavailable_apis(api, query.clock.now()); });
  RequestSide side;
  try_pod_network(api, *http, query.clock.now(), side);
  if (seen.nodes.size() > 1) attempt([&] { find_confined_workloads(api, side); });
  attempt([&] { std::ranges::move(absent_machine_warnings(api), std::back_inserter(side.warnings)); });
  attempt([&] { std::ranges::move(deferred_addon_warnings(api), std::back_inserter(side.warnings)); });
  attempt([&] { side.local_path = look_at_local_path(api, query.clock.now()); });
  if (side.local_path)
    std::ranges::copy(side.local_path->warnings, std::back_inserter(side.warnings));
  if (const auto seen_proxy = proxy.get()) add_proxy_server(*seen_proxy, side);
  const auto kubelets = asked.get();
  for (const auto& fault : kubelets.faults) side.faults.push_back(fault.what);
  for (const auto& node : kubelets.late)
    side.late.push_back("the kubelet of " + node +
                        ", through the API server: " + not_answered_in(server.timeout));
  for (const auto& hook : hooks.get().value.value_or(std::vector<BlockingWebhook>{}))
    if (hook.concerns_cluster) side.faults.push_back(hook.what());
  side.add(apis.value.value_or(std::vector<Finding>{}));
  for (const auto& findings :
       {leftovers.get().value.value_or(std::vector<Finding>{}), workloads.get()})
    for (const auto& each : findings)
      (each.weight == Finding::Weight::error ? side.faults : side.warnings)
          .push_back(each.what + "; " + each.remedy);
  return side;
}

void take(const RequestSide& side, ClusterStatus& status) {
  status.request_faults = side.faults;
  status.warnings = side.warnings;
  status.confined = side.confined;
  status.local_path = side.local_path;
  status.lacks_firewall = side.lacks_firewall;
  for (auto* list : {&status.unseen, &status.late})
    list->insert(list->end(), side.late.begin(), side.late.end());
}

/// What is asked beside each other. Of what has not come yet only the name is told.
struct Asked {
  std::shared_future<std::vector<ComponentStatus>> own;
  std::shared_future<ApiSide> cluster;
  std::shared_future<EtcdSide> etcd;
  std::shared_future<RequestSide> requests = {};  ///< begin when `cluster` has come

  template <class Part>
  static bool came(const std::shared_future<Part>& part) {
    return part.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
  }

  ClusterStatus with(ClusterStatus status) const {
    if (came(etcd))
      take(etcd.get(), status);
    else
      status.pending.emplace_back("etcd");
    if (came(own))
      status.components = own.get();
    else
      status.pending.emplace_back("this node's components");
    if (came(cluster)) {
      take(cluster.get(), status);
      if (cluster.get().api.all_nodes) doubt_old_words(status.nodes, status.components);
      arrange(status, cluster.get().api);
      if (came(requests))
        take(requests.get(), status);
      else
        status.pending.emplace_back("the kubelets and webhooks");
    } else {
      status.pending.emplace_back("the API server");
    }
    return status;
  }

  /// false: not everything has come by then.
  bool wait_until(std::chrono::steady_clock::time_point end) const {
    const auto ready = std::future_status::ready;
    return own.wait_until(end) == ready && cluster.wait_until(end) == ready &&
           etcd.wait_until(end) == ready && requests.wait_until(end) == ready;
  }
};

}  // namespace

ClusterStatus look_at_cluster(const StatusQuery& query, const ShowSoon& soon) {
  const auto begun = std::chrono::steady_clock::now();
  const auto named = own_name(query.files);
  const auto node = named.value_or("this node");
  const auto in_thread = std::launch::async;
  const TimeLeft time(query.clock, query.patience);
  Asked asked{std::async(in_thread, [&] { return own_components(query, node); }).share(),
              std::async(in_thread, [&] { return look_at_api(query, named, node); }).share(),
              std::async(in_thread, [&] { return look_at_etcd(query); }).share()};
  asked.requests = std::async(in_thread, [&, cluster = asked.cluster] {
                     return try_requests(query, cluster.get().api, time);
                   }).share();
  ClusterStatus here;
  look_at_backup(query.files, here);
  here.certificates = node_certificates(query.files, here.unseen);
  if (soon.show && !asked.wait_until(begun + soon.after)) soon.show(asked.with(here));
  asked.own.wait();
  asked.cluster.wait();
  asked.etcd.wait();
  asked.requests.wait();
  return asked.with(std::move(here));
}

}  // namespace kcluster
