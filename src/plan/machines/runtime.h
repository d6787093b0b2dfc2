#pragma once
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "config/machines.h"
#include "kubernetes/versions.h"

/// When a node's container runtime changes its version.
namespace kcluster {

struct RuntimeUpgrade {
  std::string runtime;  ///< "containerd" or "cri-o"
  Version version;      ///< CRI-O's minor version, or the oldest containerd that will do
  std::string step;     ///< the Kubernetes version in whose drain it happens

  std::string words() const;  ///< "containerd to 2.0 or newer"
  /// Whether the Node reports such a runtime.
  bool runs_on(const Json& node) const;
  /// `directory` has the set-up scripts.
  std::vector<std::string> command(const std::string& directory) const;
};

/// The oldest containerd that the file and its Kubernetes version allow; nullopt: any will do.
std::optional<Version> oldest_containerd(const MachinesFile& file);

/// `kubelets` are those that the Node will get. CRI-O follows each of them; containerd is upgraded
/// with the first, or on its own.
std::vector<RuntimeUpgrade> runtime_upgrades(const MachinesFile& file, const Json& node,
                                             std::span<const Version> kubelets);

/// CRI-O also follows a kubelet that goes back. containerd stays.
std::optional<RuntimeUpgrade> runtime_rollback(const MachinesFile& file, const Json& node,
                                               const Version& kubelet);

}  // namespace kcluster
