#include "plan/versions/etcd_step.h"

#include <algorithm>

#include "kubernetes/removals.h"
#include "plan/images.h"
#include "plan/versions/versions.h"

namespace kcluster {

std::optional<Version> etcd_floor(const std::vector<Version>& members, const Version& target) {
  if (members.empty()) return std::nullopt;
  const auto newest = *std::max_element(members.begin(), members.end());
  for (const auto& floor : etcd_floors())
    if (target.minor == floor.minor && newest.minor + 1 == floor.minor &&
        (!floor.rolling_only || members.size() > 1))
      return Version{3, newest.minor, floor.patch};
  return std::nullopt;
}

std::string etcd_tag(const Version& version, const std::string& like) {
  const auto other = Version::parse(like);
  if (!other) return version.text().substr(1) + "-0";
  auto tag = version.text().substr(like.starts_with('v') ? 0 : 1);
  if (other->pre.empty()) return tag;
  const bool is_revision = other->pre.find_first_not_of("0123456789") == std::string::npos;
  return tag + "-" + (is_revision ? "0" : other->pre);
}

std::string running_etcd_tag(const SeenVersions& seen) {
  return seen.etcd.empty() ? "" : seen.etcd.front().version;
}

std::string intermediate_etcd_image(const ClusterConfiguration& cluster) {
  const auto& version = cluster.kubernetes_version.value();
  if (!version || cluster.external_etcd) return "";
  const auto before = tag_version(target_etcd({}, Version{version->major, version->minor - 1, 0}));
  const auto after = tag_version(target_etcd(cluster, *version));
  if (!before || !after) return "";
  const auto floor = etcd_floor({*before, *before}, *after);
  if (!floor || *before >= *floor) return "";
  auto intermediate = cluster;
  intermediate.local_etcd.image_tag = etcd_tag(*floor, target_etcd(cluster, *version));
  return etcd_image(intermediate);
}

}  // namespace kcluster
