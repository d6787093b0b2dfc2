#include "phases/upgrade/plan/path.h"

#include <algorithm>

#include "kubernetes/traits.h"
#include "plan/versions/etcd_step.h"
#include "plan/versions/versions.h"

namespace kcluster {
namespace {

std::vector<UpgradeStep> versions_between(const Version& from, const Version& to,
                                          std::span<const Version> pinned) {
  std::vector<UpgradeStep> steps{{std::min(from, to)}};
  for (const auto& known : known_minors()) {
    if (known.minor <= from.minor || known.minor >= to.minor) continue;
    const auto pin = std::ranges::find(pinned, known.minor, &Version::minor);
    steps.push_back({pin == pinned.end() ? Version{1, known.minor, known.patch} : *pin});
  }
  if (from < to) steps.push_back({to});
  steps.back().version = to;  // with its build data
  return steps;
}

/// An upgrade never lowers etcd's version.
void upgrade_etcd(const ClusterConfiguration& cluster, std::map<std::string, Version>& members,
                  UpgradeStep& step) {
  const auto target = tag_version(target_etcd(cluster, step.version));
  if (!target) return;
  std::vector<Version> running;
  running.reserve(members.size());
  for (const auto& member : members) running.push_back(member.second);
  const auto floor = etcd_floor(running, *target);
  for (auto& [node, version] : members) {
    if (floor && version < *floor) {
      step.etcd_patch = floor;
      step.etcd_members.insert(node);
    }
    version = std::max(version, *target);
  }
}

}  // namespace

std::vector<UpgradeStep> upgrade_path(UpgradeStart start, const Version& target,
                                      std::span<const Version> pinned,
                                      const ClusterConfiguration& cluster) {
  auto steps = versions_between(start.version, target, pinned);
  steps.front().kubelets = start.drained;
  for (auto step = steps.begin(); step != steps.end(); ++step) {
    if (step != steps.begin() || start.control_planes_behind)
      upgrade_etcd(cluster, start.etcd, *step);
    const auto next = step + 1;
    for (auto& [node, kubelet] : start.kubelets) {
      if (next == steps.end() ? kubelet != step->version
                              : kubelet.minor + kKubeletLag < next->version.minor)
        step->kubelets.insert(node);
      if (step->kubelets.contains(node)) kubelet = step->version;
    }
  }
  return steps;
}

}  // namespace kcluster
