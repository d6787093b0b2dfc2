#pragma once
#include <compare>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/parsed.h"

namespace kcluster {

/// A Kubernetes version, "v1.36.3" or "v1.37.0-rc.1"; ordered as SemVer orders, build data ignored.
/// Equal is what is neither older nor newer; text() tells builds apart.
struct Version {
  unsigned major = 0, minor = 0, patch = 0;
  std::string pre;    ///< "rc.1", empty for a release
  std::string build;  ///< "vmware.1" of "v1.36.3+vmware.1"

  /// The leading v is optional; "_" stands for "+" in an image's tag.
  static std::optional<Version> parse(std::string_view text);
  std::string text() const;  ///< with v
  std::strong_ordering operator<=>(const Version& other) const;
  bool operator==(const Version& other) const { return (*this <=> other) == 0; }
};

using VersionSetting = Parsed<Version, Version::parse>;

/// What a Kubernetes minor is deployed with, as the kubeadm of that minor deploys it.
struct MinorVersions {
  unsigned minor;
  std::string_view etcd, coredns, pause;  ///< image tags
  unsigned patch = 0;                     ///< the newest release that is known
};

/// Older ones are known so that their clusters can be inspected, repaired and upgraded.
inline constexpr unsigned kOldestMinorOfNewClusters = 34;

/// The minors this kcluster knows, oldest first.
std::span<const MinorVersions> known_minors();
const MinorVersions* find_minor(const Version& version);

/// The release to suggest for a text that is not an exact version. For "v1.36", "1.36.x" or
/// "stable-1.36", that is the newest known release of v1.36; for any other text, the newest of all.
std::string suggested_version(std::string_view given);

/// For a version with a package's revision, such as apt's 1.36.8-1.1: the release, "v1.36.8".
std::optional<std::string> release_in_package(const Version& version);

/// The newest release that kcluster has been tested with, which is the default.
Version newest_known_version();

/// Whether it is a release of a minor that kcluster has only seen as a release candidate.
bool is_known_only_as_candidate(const Version& version);

}  // namespace kcluster
