#include "status/verdict.h"

#include <algorithm>
#include <set>

#include "status/findings/all.h"
#include "status/findings/maintenance.h"

namespace kcluster {
namespace {

constexpr const char* kServer = "kube-apiserver";

using Reasons = std::vector<std::string>;

/// Of the API servers that are known none is healthy, and each has said so or refuses.
bool no_server(const ClusterStatus& status) {
  const auto is_server = [](const ComponentStatus& each) { return each.name == kServer; };
  const auto& all = status.components;
  return std::any_of(all.begin(), all.end(), is_server) &&
         std::none_of(all.begin(), all.end(), [&](const ComponentStatus& each) {
           return is_server(each) && (each.well || each.late || each.refuses_anonymous);
         });
}

Reasons down(const ClusterStatus& status) {
  Reasons why;
  if (!status.api_fault.empty()) why.push_back("no API server can be reached: " + status.api_fault);
  if (status.api_fault.empty() && no_server(status)) why.emplace_back("no API server is healthy");
  if (const auto lost = lost_quorum(status)) why.push_back(*lost);
  return why;
}

Reasons degraded(const ClusterStatus& status, Time now) {
  Reasons why;
  for (const auto& each : findings_of_parts(status))
    if (!is_maintenance(each, status)) why.push_back(each.what);
  std::ranges::move(problems_beyond_parts(status, now), std::back_inserter(why));
  return why;
}

Reasons unknown(const ClusterStatus& status, Time now) {
  Reasons why = status.late;
  if (auto text = maintenance_text(status, now); !text.empty())
    why.insert(why.begin(), std::move(text));
  for (const auto& each : status.components)
    if (each.late) why.push_back(each.name + " on " + each.node + ": " + each.why);
  if (status.etcd)
    for (const auto& each : status.etcd->members)
      if (each.late) why.push_back("etcd " + member_label(each.member) + ": " + each.status.why);
  if (status.endpoint.empty() && why.empty()) why.emplace_back("no API server was queried");
  return why;
}

}  // namespace

std::optional<std::string> lost_quorum(const ClusterStatus& status) {
  if (!status.etcd) return std::nullopt;
  const auto quorum = status.etcd->quorum();
  if (quorum.margin() >= 0 || quorum.unsure()) return std::nullopt;
  return "etcd: " + quorum.words();
}

std::vector<std::string> etcd_faults(const ClusterStatus& status) {
  Reasons why;
  if (const auto lost = lost_quorum(status)) why.push_back(*lost);
  if (!status.etcd_fault.empty()) why.push_back("etcd: " + status.etcd_fault);
  return why;
}

std::vector<std::string> problems_beyond_parts(const ClusterStatus& status, Time now) {
  Reasons why;
  for (const auto& each : findings_beyond_parts(status, now))
    if (each.is_problem() && !is_maintenance(each, status))
      why.push_back(finding_text(each, status.node));
  return why;
}

ClusterVerdict judge(const ClusterStatus& status, Time now) {
  if (auto why = down(status); !why.empty()) return {ClusterHealth::down, std::move(why)};
  if (auto why = degraded(status, now); !why.empty())
    return {ClusterHealth::degraded, std::move(why)};
  if (auto why = unknown(status, now); !why.empty())
    return {ClusterHealth::unknown, std::move(why)};
  return {};
}

std::map<std::string, std::vector<std::string>> single_points_of_failure(
    const ClusterStatus& status) {
  if (status.nodes.size() < 2) return {};
  const auto healthy_on = [&](const std::string& component) {
    std::vector<std::string> nodes;
    for (const auto& each : status.components)
      if (each.name == component && (each.well || each.late)) nodes.push_back(each.node);
    return nodes;
  };
  std::set<std::string> needed;
  if (const auto servers = healthy_on(kServer); servers.size() == 1) needed.insert(servers.front());
  if (status.etcd && status.etcd->quorum().margin() == 0)
    for (const auto& each : status.etcd->members)
      if (quorum_fault(each, "").empty() && !each.member.learner &&
          std::ranges::count(status.nodes, each.member.name, &NodeStatus::name) > 0)
        needed.insert(each.member.name);
  auto lost = status.confined;
  for (const auto& node : needed) lost[node].emplace(lost[node].begin(), "the API");
  return lost;
}

std::string health_name(ClusterHealth health) {
  constexpr const char* kNames[] = {"healthy", "unknown", "degraded", "down"};
  return kNames[static_cast<int>(health)];
}

}  // namespace kcluster
