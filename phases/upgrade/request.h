#pragma once
#include <string>

#include "config/upgrade.h"
#include "phases/upgrade/plan/plan.h"
#include "ports/ports.h"

namespace kcluster {

/// --drain and the flags that belong to it.
struct DrainOptions {
  bool wanted = false;
  bool force = false;  ///< also evict pods without a controller
  std::string timeout;
  std::string workload_timeout = {};
  bool is_done = false;   ///< `apply` has drained the node already
  std::string crio = {};  ///< the minor version that CRI-O gets with the kubelet, such as "1.36"
};

/// What the user asks of one of upgrade's commands. The flags are bound to its fields.
struct UpgradeRequest {
  UpgradeCommand which = UpgradeCommand::apply;
  UpgradeFlags flags;  ///< those that a configuration file can set too
  std::string kubeconfig;
  std::string phase;           ///< only this one, such as "addon/coredns"; empty: all
  std::string final_version;   ///< where an upgrade through several minor versions ends; "": here
  bool defers_addons = false;  ///< `apply` upgrades CoreDNS and kube-proxy later
  BundleChoice bundle;
  DrainOptions drain;
  UpgradeSettings settings;  ///< what the journal keeps; completed by settle_request()
  UpgradeApplyConfig apply;  ///< the file and the flags merged; set by settle_request()
};

/// "upgrade apply" or "upgrade node"
inline std::string command_of(const UpgradeRequest& request) {
  return request.which == UpgradeCommand::node ? "upgrade node" : "upgrade apply";
}

/// Running the phase kubelet-config alone is kubeadm's way to apply an edited ConfigMap.
inline KubeletEdits kubelet_edits_of(const UpgradeSettings& settings, const std::string& phase) {
  if (settings.reset_manual_changes) return KubeletEdits::none;
  return phase == "kubelet-config" ? KubeletEdits::unless_configured : KubeletEdits::all;
}

/// The configuration file with the flags laid over this command's part. Prints warnings, and throws
/// Error (exit usage).
UpgradeConfig read_upgrade_config(const UpgradeRequest& request, const Ports& ports);

/// Completes a request of `upgrade apply` or `upgrade node` from its configuration file.
UpgradeRequest settle_request(UpgradeRequest request, const Ports& ports);

/// Throws Error (exit usage) for one that is invalid or not supported.
std::optional<Version> final_version_of(const UpgradeRequest& request);

/// Throws Error (exit usage) for a timeout that is invalid, or for flags without --drain.
Duration drain_limit(const DrainOptions& drain);

}  // namespace kcluster
