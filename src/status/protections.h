#pragma once
#include <string>
#include <vector>

#include "host/files.h"
#include "host/system.h"

namespace kcluster {

/// A protection that the cluster does not have. It is no fault: somebody may have chosen that.
struct MissingProtection {
  std::string name;  ///< for JSON: "backups"
  std::string what;  ///< "scheduled backups"
  std::string key;   ///< of the Machines file, which adds it
};

/// Those that a control plane's own files show. None on a worker, or if they cannot be read.
std::vector<MissingProtection> protections_missing_on_node(const Files& files,
                                                           const System& system);

}  // namespace kcluster
