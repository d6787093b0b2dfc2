#pragma once
#include <string>
#include <vector>

#include "host/files.h"

namespace kcluster::replacement {

/// A hostPath volume of a static pod.
struct HostVolume {
  std::string pod;  ///< "namespace/name"
  Path path;
  std::string type;     ///< as in the manifest; "": the kubelet checks nothing
  bool is_log = false;  ///< one file, which a backup leaves out
};

std::vector<HostVolume> host_volumes(const Files& files);

}  // namespace kcluster::replacement
