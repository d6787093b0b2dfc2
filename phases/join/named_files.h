#pragma once
#include <string>
#include <vector>

#include "base/finding.h"
#include "config/types.h"
#include "host/files.h"

/// The cluster's configuration may name files that people have put on their control planes, such as
/// an audit policy. A join does not bring them, and a component does not start without them.
namespace kcluster {

/// The name under which the check can be ignored.
inline constexpr const char* kNamedFilesCheck = "NamedFiles";

struct NeededPath {
  std::string path;    ///< on the host
  std::string reason;  ///< "--audit-policy-file of kube-apiserver"
};

/// What the extra flags and volumes of the configuration name, apart from what a join writes. A
/// flag's value may only look like a path, as in --etcd-prefix=/registry.
std::vector<NeededPath> paths_named_by(const ClusterConfiguration& cluster);

/// An error for each file that a flag in this node's manifests names in one of its volumes, and
/// that the node lacks.
std::vector<Finding> check_named_files(const Files& files);

}  // namespace kcluster
