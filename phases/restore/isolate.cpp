#include "phases/restore/isolate.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/host_port.h"
#include "base/json_in.h"
#include "base/net.h"
#include "base/text.h"
#include "kube/cluster_info.h"
#include "kubernetes/names.h"
#include "manifest/template.h"
#include "node/cluster_objects.h"
#include "node/endpoint/virtual_ip.h"
#include "phases/reconfigure/endpoint.h"
#include "phases/reset/remove_node.h"

namespace kcluster {
namespace {

/// An API server takes a moment to load a new policy, and never does if its plugin is off.
void await_hold(Client& api, const Clock& clock) {
  const Json binding{{"apiVersion", "v1"},
                     {"kind", "Binding"},
                     {"metadata", {{"name", "probe"}}},
                     {"target", {{"kind", "Node"}, {"name", "probe"}}}};
  const auto missing = [&]() -> std::optional<std::string> {
    const auto response =
        api.post("/api/v1/namespaces/default/pods/probe/binding?dryRun=All", binding);
    if (response.body.find("kcluster-rehearsal") != std::string::npos) return std::nullopt;
    return "the API server does not enforce the ValidatingAdmissionPolicy kcluster-rehearsal";
  };
  clock.await("the workloads to be held", std::chrono::minutes(1), missing);
}

void hold_workloads(Client& api, const Clock& clock) {
  for (const auto& object : fill_all("rehearsal", {})) api.apply(object, "kcluster");
  await_hold(api, clock);
}

/// The garbage collector would take a minute. Meanwhile a joining control plane would find the
/// original's etcd by its mirror pods, and become a member there.
void delete_pods_of(const std::string& node, Client& api) {
  for (const auto& pod : api.list("/api/v1/pods?fieldSelector=spec.nodeName%3D" + node))
    api.remove(fmt::format("/api/v1/namespaces/{}/pods/{}?gracePeriodSeconds=0",
                           string_in(pod, "/metadata/namespace"),
                           string_in(pod, "/metadata/name")));
}

/// Also those that were deleted just before the backup, and still have mirror pods.
std::set<std::string> original_nodes(const IsolationPlan& plan, const Client& api) {
  std::set<std::string> nodes(plan.nodes.begin(), plan.nodes.end());
  std::set<std::string> known(plan.own_nodes.begin(), plan.own_nodes.end());
  for (const auto& node : api.list("/api/v1/nodes"))
    known.insert(string_in(node, "/metadata/name"));
  for (const auto& pod : api.list("/api/v1/namespaces/kube-system/pods"))
    if (const auto node = string_in(pod, "/spec/nodeName"); !node.empty() && !known.contains(node))
      nodes.insert(node);
  return nodes;
}

}  // namespace

std::string foreign_etcd_fault(const ClusterConfiguration& cluster, const std::string& own) {
  if (cluster.external_etcd) return "its etcd is external";
  for (auto [flag, value] : cluster.api_server.extra_args) {
    if (!flag.starts_with("etcd-servers")) continue;
    std::ranges::replace_if(
        value, [](char c) { return c == ';' || c == '#'; }, ',');
    for (const auto& url : split(value, ','))
      if (url.find("://") != std::string::npos && !is_loopback_host(url_host(url)) &&
          url_host(url) != own)
        return fmt::format("its API server's --{} names {}", flag, url);
  }
  return {};
}

std::string hold_fault(const ClusterConfiguration& cluster, Rehearsal rehearsal) {
  constexpr unsigned kFirstWithPolicies = 30;
  const auto& version = cluster.kubernetes_version.value();
  if (rehearsal != Rehearsal::workloads_held || !version || version->minor >= kFirstWithPolicies)
    return {};
  return "the copy would start the original's workloads: " + version->text() +
         " has no admission policies that could hold them";
}

void isolate_copy(const IsolationPlan& plan, Client& api, const Clock& clock, const Tell& sink) {
  if (plan.rehearsal == Rehearsal::workloads_held) hold_workloads(api, clock);
  forget_virtual_ip(api);
  const auto endpoint = plan_endpoint(plan.endpoint, {});
  if (api.get(system_config_map(names::kubeadm_config))) name_in_configuration(endpoint, api);
  if (api.get(cluster_info_path)) name_in_cluster_info(endpoint, api);
  name_in_kube_proxy(endpoint, api);
  for (const auto& node : original_nodes(plan, api)) {
    if (delete_node(node, api)) tell(sink, {Event::Kind::did, node, "removed the original's node"});
    delete_pods_of(node, api);
  }
}

}  // namespace kcluster
