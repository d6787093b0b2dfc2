#pragma once
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "config/machines.h"
#include "kubernetes/versions.h"
#include "plan/machines/survey.h"

/// When a node's container runtime changes its version.
namespace kcluster {

struct RuntimeUpgrade {
  std::string runtime;  ///< "containerd" or "cri-o"
  Version version;      ///< CRI-O's minor version, or the oldest containerd that will do
  std::string step;     ///< the Kubernetes version in whose drain it happens

  std::string words() const;  ///< "containerd to 2.0 or newer"
  /// "1.36" for CRI-O, which changes while the kubelet and all pods are stopped. "" for containerd,
  /// whose restart leaves the containers running.
  std::string crio_minor() const;
  /// For a plan: what restarts if it comes together with the kubelet.
  std::string restarts(const MachineSpec& machine) const;
  /// Whether the Node reports such a runtime.
  bool runs_on(const Json& node) const;
  /// `directory` has the set-up scripts.
  std::vector<std::string> command(const std::string& directory) const;
  /// As package_request().
  std::string request() const;
};

/// Whether the Node reports a containerd that lets the kubelet delete pinned images.
bool ignores_pinned_images(const Json& node);

/// The oldest containerd that the file and its Kubernetes version allow; nullopt: any will do.
std::optional<Version> oldest_containerd(const MachinesFile& file);

/// `kubelets` are those that the Node will get. CRI-O follows each of them; containerd is upgraded
/// with the first, or on its own.
std::vector<RuntimeUpgrade> runtime_upgrades(const MachinesFile& file, const SeenMachine& machine,
                                             const Json& node, std::span<const Version> kubelets);

/// CRI-O also follows a kubelet that goes back. containerd stays.
std::optional<RuntimeUpgrade> runtime_rollback(const MachinesFile& file, const SeenMachine& machine,
                                               const Json& node, const Version& kubelet);

/// To the CRI-O that the Node has now; nullopt: it reports none.
std::optional<RuntimeUpgrade> return_to_crio_of(const Json& node);

}  // namespace kcluster
