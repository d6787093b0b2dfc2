#pragma once
#include <string>
#include <vector>

namespace kcluster {

/// What becomes of a cluster's Corefile when its CoreDNS is upgraded.
struct CorefileMigration {
  enum class Way {
    kept,      ///< whatever is in it, the new CoreDNS takes it
    usual,     ///< nobody has edited it, so the new version's takes its place
    migrated,  ///< it has what the new CoreDNS takes no more
    unknown,   ///< the versions, or it, cannot be judged; it stays
  };
  Way way = Way::kept;
  std::string text;                  ///< of usual and migrated: the new one
  std::vector<std::string> changes;  ///< of migrated: what is done to it, in words
  std::string why;                   ///< it is unknown
};

/// A version of CoreDNS as an upgrade knows it.
struct CoreDnsVersion {
  std::string tag;    ///< of its image, "v1.13.1"
  std::string usual;  ///< the Corefile that kubeadm writes with it
};

/// Pure.
CorefileMigration migrate_corefile(const std::string& corefile, const CoreDnsVersion& from,
                                   const CoreDnsVersion& to);

}  // namespace kcluster
