#pragma once
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "config/types.h"
#include "kubernetes/versions.h"

/// The steps from the version that a cluster runs to any later one. Pure.
namespace kcluster {

struct UpgradeStart {
  Version version;                          ///< that the control planes run, or are being taken to
  std::map<std::string, Version> kubelets;  ///< by node
  std::map<std::string, Version> etcd;      ///< by node; empty: etcd gets no steps of its own
  bool control_planes_behind = false;       ///< some do not run that version yet
  std::set<std::string> drained = {};       ///< nodes that wait for their new kubelet
};

/// First the members of etcd, then all control planes, then the kubelets.
struct UpgradeStep {
  Version version;
  std::optional<Version> etcd_patch = {};
  std::set<std::string> etcd_members = {};  ///< that must run this patch release beforehand
  std::set<std::string> kubelets = {};      ///< nodes
};

/// The first step is of the version that the cluster has, and holds what is left to do there. The
/// control planes then take every minor version, in its pinned or its newest known patch release.
/// A kubelet is only upgraded if it would be too old for the next step, and in the last one.
std::vector<UpgradeStep> upgrade_path(UpgradeStart start, const Version& target,
                                      std::span<const Version> pinned,
                                      const ClusterConfiguration& cluster);

}  // namespace kcluster
