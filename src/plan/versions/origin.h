#pragma once
#include <string>
#include <vector>

#include "config/types.h"
#include "plan/pods/here.h"
#include "plan/reset/plan.h"

namespace kcluster {

/// What is saved before anything is changed.
struct BackupPlan {
  std::string file;
  std::vector<std::string> files;  ///< of the node
  Json about = Json::object();     ///< for the archive's manifest
  std::string configuration;       ///< ClusterConfiguration as the cluster keeps it
};

/// What this control plane and its cluster said of themselves when the upgrade began.
struct UpgradeOrigin {
  std::string name;
  std::string advertise_address;
  unsigned secure_port = 6443;
  std::string cri_socket, program;
  std::string version;            ///< of the API server's manifest here, "v1.35.4"
  std::vector<std::string> pods;  ///< components whose manifests are here
  Manifests manifests;            ///< as the upgrade found them; a variable in them may be secret
  EtcdFiles etcd;                 ///< its own member first, or the external ones
  ClusterConfiguration cluster;
  Json kubelet = Json::object(), proxy = Json::object();  ///< as the cluster keeps them
  /// Nobody has changed what an earlier kubeadm or kcluster made, so it is made anew.
  bool kubelet_generated = false, proxy_generated = false;
  std::vector<std::string> other_control_planes;  ///< nodes
  BackupPlan backup;                              ///< without its file's name
};

/// How the user wants it done.
struct UpgradeSettings {
  bool whole = true;  ///< the cluster's first control plane; false: a node that follows it
  bool renew_certificates = true, upgrade_etcd = true;
  std::string patches;
  std::vector<std::string> ignored;  ///< checks whose errors are warnings
  std::string pull_policy = "IfNotPresent";
  bool pull_serial = false;
  Duration limit = std::chrono::minutes(5);  ///< timeouts.upgradeManifests
  bool reset_manual_changes = false;  ///< of manifests, as far as plan/pods/manual_changes.h allows
};

/// The cluster's own configuration in the new version with this node's part, as the planners that
/// init uses take it.
Config upgraded_config(const UpgradeOrigin& seen, const std::string& version,
                       const UpgradeSettings& choices);

}  // namespace kcluster
