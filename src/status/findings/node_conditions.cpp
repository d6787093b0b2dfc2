#include "status/findings/node_conditions.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "kubernetes/versions.h"
#include "status/findings/disk_space.h"

namespace kcluster {
namespace {

using Severity = HealthFinding::Severity;

HealthFinding pressure_of(const NodeStatus& node, const ClusterStatus& status) {
  const bool lacks_disk = std::ranges::count(node.pressures, "DiskPressure") > 0;
  return {Severity::problem,
          "pressure",
          "",
          node.name,
          fmt::format("{} has {}, so it evicts pods and takes no new ones", node.name,
                      join(node.pressures, " and ")),
          lacks_disk ? disk_remedy(node.name, status)
                     : Remedy{"see what uses most", "ps -eo rss,nlwp,pid,comm --sort=-rss | head",
                              node.name}};
}

std::optional<HealthFinding> skew_of(const NodeStatus& node, const std::string& cluster_version) {
  constexpr unsigned kMostMinorsBehind = 3;
  const auto kubelet = Version::parse(node.version), server = Version::parse(cluster_version);
  if (!kubelet || !server) return std::nullopt;
  const auto finding = [&](Severity severity, const std::string& what, Remedy remedy) {
    return HealthFinding{severity,
                         "version-skew",
                         "",
                         node.name,
                         fmt::format("the kubelet {} of {} {}", node.version, node.name, what),
                         std::move(remedy)};
  };
  if (kubelet->minor > server->minor)
    return finding(Severity::problem,
                   "is newer than the control plane " + cluster_version + ", which is unsupported",
                   {fmt::format("upgrade the cluster, or install the kubelet {} again and hold it",
                                cluster_version),
                    "kcluster upgrade plan", "", "upgrade plan"});
  const auto behind = static_cast<unsigned>(server->minor - kubelet->minor);
  if (behind < kMostMinorsBehind) return std::nullopt;
  const bool is_supported = behind == kMostMinorsBehind;
  return finding(is_supported ? Severity::warning : Severity::problem,
                 fmt::format("is {} minor versions behind the control plane, which {}", behind,
                             is_supported ? "blocks the next upgrade" : "is unsupported"),
                 {"upgrade it", "kcluster upgrade node --drain", node.name, "apply"});
}

}  // namespace

HealthFindings condition_findings(const ClusterStatus& status) {
  HealthFindings found;
  for (const auto& node : status.nodes) {
    if (!node.pressures.empty()) found.push_back(pressure_of(node, status));
    if (auto skew = skew_of(node, status.served_version)) found.push_back(*std::move(skew));
  }
  return found;
}

}  // namespace kcluster
