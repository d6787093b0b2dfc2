#include "phases/overview/status.h"

#include <fmt/format.h>

#include <future>
#include <set>

#include "base/attempt.h"
#include "kube/kubelet_access.h"
#include "kubernetes/paths.h"
#include "node/endpoint/virtual_ip.h"
#include "node/reach.h"
#include "observe/services.h"
#include "status/api_balancer.h"
#include "status/components.h"
#include "status/findings/units.h"
#include "status/leftovers.h"
#include "status/pending_restarts.h"
#include "workflow/node_lock.h"

namespace kcluster {
namespace {

/// A worker has no administrator's, but its kubelet's.
Path asking_kubeconfig(const std::string& given, const Ports& ports) {
  const auto found = kubeconfig_path(given, ports);
  const bool none = given.empty() && !ports.files.look(found);
  return none && ports.files.look(paths::kubelet_conf) ? Path(paths::kubelet_conf) : found;
}

/// Who asks the cluster; a node without a kubeconfig still tells of itself.
std::optional<Kubeconfig> asker(const Path& kubeconfig, const Ports& ports,
                                std::vector<std::string>& unseen) {
  auto config = attempt([&] { return read_kubeconfig(kubeconfig, ports.files); });
  if (!config) unseen.push_back("the cluster: " + config.why);
  return config.value;
}

std::vector<MissingProtection> missing_protections(const ClusterStatus& status,
                                                   const Ports& ports) {
  auto missing = protections_missing_on_node(ports.files, ports.system);
  if (status.lacks_firewall)
    missing.push_back({"networkPolicies", "enforced NetworkPolicies", "networkPolicies"});
  if (status.local_path && status.local_path->erases_at_once)
    missing.push_back(
        {"keptVolumes", "a delay before local-path erases a deleted volume", "keepDeletedVolumes"});
  return missing;
}

void report_virtual_ip(const Ports& ports, std::vector<Result>& results) {
  const auto found = attempt([&] { return read_virtual_ip(ports.files); });  // only root may
  if (!found || !*found) return;
  const auto& ip = **found;
  const bool held = has_address(ip.address, ports.system);
  results.push_back({"virtualIP",
                     {{"address", ip.address}, {"held", held}},
                     fmt::format("virtual IP {}: this node {} it\n", ip.address,
                                 held ? "holds" : "does not hold")});
}

void report_api_balancer(const Ports& ports, std::vector<Result>& results) {
  const auto servers = attempt([&] { return balanced_servers(ports.files); });  // only root may
  if (servers && !servers->empty()) results.push_back(api_balancer_result(*servers));
}

bool is_leftover(const HealthFinding& finding) { return finding.name.starts_with("left-"); }

HealthFindings findings_of_node(const Ports& ports) {
  const auto node = attempt([&] { return kubelet_access(ports.files).node; }).value.value_or("");
  HealthFindings found;
  if (const auto conflict = virtual_ip_conflict(ports.files, ports.system))
    found.push_back(health_finding("virtual-ip-conflict", *conflict, node));
  if (const auto fault = api_balancer_fault(read_only(ports)))
    found.push_back(health_finding("api-balancer", *fault, node));
  for (const auto& each : node_leftovers(ports.files, ports.system, ports.clock.now()))
    found.push_back(health_finding(
        each.weight == Finding::Weight::error ? "left-firewall-rule" : "left-secrets", each, node));
  for (const auto& each : pending_restarts(ports.files, ports.system))
    found.push_back(health_finding("restart-pending", each, node));
  return found;
}

void add_findings_of_node(HealthFindings own, const NodeServices& services, const Ports& ports,
                          ClusterStatus& status) {
  if (!needs_root(read_only(ports)))
    std::ranges::move(unit_findings(services, status.node, !status.endpoint.empty(), ports.files,
                                    ports.system, ports.clock.now()),
                      std::back_inserter(own));
  std::ranges::move(own, std::back_inserter(status.findings));
}

}  // namespace

ClusterStatus observe_status(const std::string& kubeconfig, Millis timeout, const ShowSoon& soon,
                             const Ports& ports) {
  std::vector<std::string> unseen;
  const auto kubeconfig_file = attempt([&] {
                                 return asking_kubeconfig(kubeconfig, ports);
                               }).value.value_or(Path(paths::admin_conf));
  const auto cluster = asker(kubeconfig_file, ports, unseen);
  StatusQuery query{read_only(ports), cluster};
  if (!needs_root(query)) query.open_etcd = etcd_here(ports, unseen);
  query.patience = timeout;
  query.try_requests = true;
  query.looks_ahead = true;
  auto own = std::async(std::launch::async, [&] {
    const auto services =
        attempt([&] { return observe_services(ports.files, ports.system, ports.clock.now()); });
    return std::pair(findings_of_node(ports), services.value.value_or(NodeServices()));
  });
  auto status = look_at_cluster(query, soon);
  status.missing_protections = missing_protections(status, ports);
  const auto [findings, services] = own.get();
  add_findings_of_node(findings, services, ports, status);
  status.unseen.insert(status.unseen.begin(), unseen.begin(), unseen.end());
  if (cluster && !status.endpoint.empty() && status.nodes.empty() && !status.late.empty())
    status.findings.push_back({HealthFinding::Severity::warning,
                               "not-answered",
                               "",
                               status.node,
                               "the cluster was asked with " + kubeconfig_file.string(),
                               {"to use another: --kubeconfig FILE"}});
  return status;
}

ClusterStatus report_status(const std::string& kubeconfig, Millis timeout, NodeRows rows,
                            const ShowSoon& soon, Ports& ports) {
  // A command with -f judges its own steps, so it must see everything.
  const auto command = ports.environment(kFleetRunVariable) ? "" : running_fleet_command(ports);
  const auto show_soon = [&](ClusterStatus so_far) {
    so_far.fleet_command = command;
    if (soon.show) soon.show(so_far);
  };
  auto status = observe_status(kubeconfig, timeout, {show_soon, soon.after}, ports);
  status.fleet_command = command;
  ports.report.results = cluster_status_results(status, ports.clock.now(), rows);
  std::set<std::string> leftovers;
  for (const auto& each : status.findings)
    if (is_leftover(each)) leftovers.insert(each.subject);
  if (!leftovers.empty()) ports.report.results.push_back({"leftovers", leftovers, ""});
  report_virtual_ip(ports, ports.report.results);
  report_api_balancer(ports, ports.report.results);
  return status;
}

}  // namespace kcluster
