#include "status/findings/maintenance.h"

#include <algorithm>

#include "base/text.h"
#include "status/findings/all.h"

namespace kcluster {
namespace {

constexpr std::string_view kCausedByRestarts[] = {
    "aggregated-api", "api-balancer",     "api-down",       "dns-on-one-node",
    "etcd-down",      "etcd-member-down", "managers",       "kubelet-access",
    "kubelet-down",   "network-pod",      "no-pods",        "no-schedulable-node",
    "not-answered",   "not-ready",        "pods",           "webhook",
    "proxy-server",   "quorum-lost",      "restart-pending"};

}  // namespace

bool is_maintenance(const HealthFinding& finding, const ClusterStatus& status) {
  return !status.fleet_command.empty() && std::ranges::count(kCausedByRestarts, finding.name) > 0;
}

HealthFindings lasting_findings(const ClusterStatus& status, Time now) {
  auto found = all_findings(status, now);
  std::erase_if(found, [&](const HealthFinding& each) { return is_maintenance(each, status); });
  return found;
}

std::string maintenance_text(const ClusterStatus& status, Time now) {
  constexpr std::size_t kMostNamed = 3;
  std::vector<std::string> down;
  for (const auto& each : all_findings(status, now))
    if (each.is_problem() && is_maintenance(each, status)) down.push_back(placed_text(each, ""));
  if (down.empty()) return {};
  if (const auto all = down.size(); all > kMostNamed) {
    down.resize(kMostNamed);
    down.push_back(std::to_string(all - kMostNamed) + " more");
  }
  return status.fleet_command + "; meanwhile " + join(down, "; ");
}

}  // namespace kcluster
