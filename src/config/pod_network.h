#pragma once
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace kcluster {

/// Where a manifest comes from: "PATH" or "https://URL", either with an optional "#sha256=HEX".
struct ManifestSource {
  std::string location;  ///< an absolute path, or the URL
  std::string sha256;    ///< that the content must have, in lower case; "": any

  bool is_url() const { return location.starts_with("https://"); }
  /// For messages and journals: without a URL's query, which may hold a token.
  std::string name() const;
};

/// A relative path starts at `directory`. Throws Error (exit usage) for a URL that is not https,
/// and for an invalid checksum.
ManifestSource parse_manifest_source(const std::string& word,
                                     const std::filesystem::path& directory);

/// What --pod-network, or podNetwork in the file of `kcluster apply`, asks for.
struct PodNetworkChoice {
  enum class Kind { none, bridge, manifest };
  Kind kind = Kind::none;
  std::vector<ManifestSource> sources;  ///< in the order in which they are applied
  unsigned vxlan_port = 0;              ///< of a bridge network that tunnels; 0: it routes directly
  std::optional<bool> tunnel_offload = {};  ///< of checksums; nullopt: the user has not chosen
  /// "calico" or "flannel", and what follows its colon. The only source is then the file of that
  /// name, which counts instead if it exists (read_pod_network()).
  std::string named = {}, release = {};
  /// Whether the built-in network has its firewall; nullopt: the user has not chosen.
  std::optional<bool> network_policies = {};

  /// "none", "bridge", "vxlan", "vxlan:PORT", "calico", "calico:RELEASE", or the sources' names.
  std::vector<std::string> names() const;
};

/// "bridge" for 0, else "vxlan" or "vxlan:PORT".
std::string builtin_network_name(unsigned vxlan_port);

/// Relative paths start at `directory`. Throws Error (exit usage) for a URL that is not https, an
/// invalid checksum, and for "none", "bridge" or "vxlan" beside anything else.
PodNetworkChoice parse_pod_network(std::span<const std::string> words,
                                   const std::filesystem::path& directory);

}  // namespace kcluster
