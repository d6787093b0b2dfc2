#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "config/types.h"
#include "phases/reconfigure/report/drift.h"
#include "ports/ports.h"

namespace kcluster {

struct DriftOptions {
  std::optional<std::string> config, patches;
  std::string kubeconfig;
};

struct NodeDrift {
  std::vector<Drift> drifts;
  std::optional<Config> config = {};  ///< what the node was compared with, if it could be read
  bool can_adopt = false;             ///< `reconfigure adopt` would change the configuration
};

/// Reports where this node differs from its configuration.
NodeDrift find_drift(const DriftOptions& options, Ports& ports);

/// By path, the configured texts of the manifests and kubelet's files that differ or cannot be
/// read. A worker passes no configuration: its kubelet's credentials read the cluster's.
std::map<std::string, std::string> configured_files(const std::optional<Config>& control_plane,
                                                    const Ports& ports);

}  // namespace kcluster
