#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "config/types.h"
#include "plan/addons.h"
#include "plan/certs/renewal.h"
#include "plan/cluster.h"
#include "plan/kubelet.h"
#include "plan/pods/control_plane.h"
#include "plan/pods/etcd.h"
#include "plan/pods/here.h"
#include "plan/pods/static_pod.h"
#include "plan/preflight.h"
#include "plan/reset/plan.h"
#include "plan/rest.h"
#include "plan/versions/origin.h"

namespace kcluster {

/// An upgrade of this node as it was begun; what is continued and undone are one and the same.
/// Nothing of it is secret.
struct UpgradeSpec {
  std::string id;        ///< "20261121T234500Z": when it began
  std::string from, to;  ///< Kubernetes versions, "v1.35.4"
  std::chrono::system_clock::time_point began;
};

/// Everything that `upgrade apply` does on this node and in the cluster, settled before its first
/// phase.
struct UpgradePlan {
  UpgradeSpec spec;
  std::string node;
  /// Nothing is checked when an upgrade that was cut off goes on: it is half done.
  std::optional<PreflightPlan> preflight;
  bool whole = true;  ///< the cluster's own objects as well
  PullPlan pull;
  bool renew = true;
  RenewalPlan renewal;
  bool etcd_upgraded = true;  ///< with a member of its own here
  EtcdPlan etcd;
  ControlPlanePlan control_plane;
  PodsHere here;  ///< what people changed in them stays
  AsidePlan aside;
  BackupPlan backup;
  EtcdFiles etcd_client;
  WaitPlan wait;
  ApiPlan api;
  std::string control_plane_url;  ///< where everybody reaches the API
  bool kubelet_is_local = true;   ///< this upgrade points the kubelet at its own API server instead
  ClusterConfiguration cluster;   ///< the stored one, for the new version
  UploadConfigPlan upload_config;
  KubeletPlan kubelet;
  CoreDnsPlan coredns;
  ProxyPlan proxy;
  Duration limit = std::chrono::minutes(5);
  std::optional<Version> final_version = {};  ///< of this command's --final-version
  bool defers_addons = false;                 ///< likewise, as in UpgradeRequest
  bool runs_proxy_phase = false;              ///< this command has selected addon/kube-proxy
};


/// Pure; `settled` is upgraded_config().
UpgradePlan plan_upgrade(const UpgradeSpec& spec, const Config& settled, const UpgradeOrigin& seen,
                         const Surroundings& around, const UpgradeSettings& choices);

}  // namespace kcluster
