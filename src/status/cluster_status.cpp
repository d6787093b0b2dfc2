#include "status/cluster_status.h"

#include <algorithm>
#include <future>

#include "base/timed_out.h"
#include "kube/kubelet_access.h"
#include "kubernetes/paths.h"
#include "status/api_status.h"
#include "status/certificates.h"
#include "status/components.h"
#include "status/findings/etcd_space.h"
#include "status/findings/outlook.h"
#include "status/findings/requests.h"
#include "status/saved_changes.h"
#include "status/time_left.h"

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
  auto seen = settled_health(time, query.open_etcd);
  if (seen) add_quota_of_manifest(*seen.value, query.files);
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

ClusterStatus look_at_node(const StatusQuery& query, const std::optional<std::string>& name) {
  ClusterStatus status;
  status.node = name.value_or("");
  if (needs_root(query)) {
    status.late = {"this node's components, certificates, timers and etcd: only root may check "
                   "them; run it with sudo"};
    status.unseen = status.late;
    return status;
  }
  look_at_backup(query.files, status);
  status.certificates = node_certificates(query.files, status.unseen);
  return status;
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

void take(const RequestSide& side, ClusterStatus& status) {
  status.findings = side.findings;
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
  const auto api_seen = [cluster = asked.cluster] { return cluster.get().api; };
  Outlook outlook(query, named.value_or(""), api_seen, time);
  auto here = look_at_node(query, named);
  if (soon.show && !asked.wait_until(begun + soon.after)) soon.show(asked.with(here));
  asked.own.wait();
  asked.cluster.wait();
  asked.etcd.wait();
  asked.requests.wait();
  auto status = asked.with(std::move(here));
  outlook.add_to(status);
  return status;
}

}  // namespace kcluster
