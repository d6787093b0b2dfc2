#include "status/findings/outlook.h"

#include <algorithm>

#include "base/json_in.h"
#include "kubernetes/paths.h"
#include "kubernetes/services.h"
#include "kubernetes/versions.h"
#include "status/findings/credentials.h"
#include "status/findings/disk_space.h"
#include "status/findings/held_packages.h"
#include "status/findings/node_certificates.h"
#include "status/findings/requests.h"
#include "status/findings/served_certificates.h"
#include "status/findings/workloads.h"

namespace kcluster {
namespace {

void append(const HealthFindings& found, HealthFindings& all) {
  all.insert(all.end(), found.begin(), found.end());
}

bool has_disk_pressure(const ClusterStatus& status) {
  return std::ranges::any_of(status.nodes, [&](const NodeStatus& node) {
    return node.name == status.node && std::ranges::count(node.pressures, "DiskPressure") > 0;
  });
}

void add_disks(const StatusQuery& query, const std::shared_ptr<Http>& http, ClusterStatus& status) {
  const auto now = query.clock.now();
  status.fill_history = read_fill_history(query.files);
  auto disks = own_disks(status.node, query.files);
  if (has_disk_pressure(status) || !disk_findings(disks, status, now).empty())
    attempt([&] { status.removables = find_removables(query.files, query.system); });
  if (http) disks.merge(disks_of_nodes(nodes_filling_up(status), Client(http)));
  append(disk_findings(disks, status, now), status.findings);
}

}  // namespace

Outlook::Outlook(const StatusQuery& query, const std::string& node,
                 const std::function<ApiStatus()>& api_seen, const TimeLeft& time)
    : query_(query) {
  if (!query.looks_ahead) return;
  cluster_ = std::async(std::launch::async, [&query, api_seen, time] {
    return look_at_objects(query, api_seen(), time);
  });
  node_ = std::async(std::launch::async, [&query, node] {
    auto found = kubeconfig_copy_findings(query.files, node, query.clock.now());
    if (!node.empty())
      attempt([&] { append(held_package_findings(node, query.files, query.system), found); });
    return found;
  });
}

Outlook::ClusterPart Outlook::look_at_objects(const StatusQuery& query, const ApiStatus& seen,
                                              const TimeLeft& time) {
  ClusterPart part;
  if (!seen.all_nodes) return part;
  part.http = query.http(responding_server(query, seen, time));
  const Client api(part.http);
  const auto now = query.clock.now();
  auto served = std::async(std::launch::async, [&] {
    return attempt([&] { return served_certificate_findings(api, query.http, now); });
  });
  attempt([&] { part.version = string_in(api.get("/version").value_or(Json()), "/gitVersion"); });
  const auto take = [&](const char* what, const Attempt<HealthFindings>& found) {
    if (found) append(*found, part.findings);
    if (found.silence) part.late.push_back(what + found.why);
  };
  take("the workloads: ", attempt([&] { return workload_findings(seen.nodes, api, now); }));
  take("the users' access: ", attempt([&] { return credential_findings(query.files, api, now); }));
  take("the webhooks' certificates: ", served.get());
  return part;
}

void Outlook::add_to(ClusterStatus& status) {
  if (!query_.looks_ahead) return;
  const auto cluster = cluster_.get();
  append(cluster.findings, status.findings);
  for (auto* list : {&status.unseen, &status.late})
    list->insert(list->end(), cluster.late.begin(), cluster.late.end());
  // During an upgrade, the server that has responded may be the last of the old version.
  const bool is_behind = Version::parse(cluster.version) < Version::parse(status.version);
  status.served_version = is_behind && !cluster.version.empty() ? status.version : cluster.version;
  append(node_.get(), status.findings);
  if (status.node.empty()) return;
  add_disks(query_, cluster.http, status);
  const auto timer = Path(paths::systemd_units) / (std::string(monitor_timer) + ".timer");
  status.has_monitor = query_.files.look(timer).has_value();
}

}  // namespace kcluster
