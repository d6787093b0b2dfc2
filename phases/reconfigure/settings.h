#pragma once
#include "config/settings.h"
#include "phases/reconfigure/workflow.h"
#include "plan/reconfigure/settings.h"

namespace kcluster {

struct SettingsOptions : ChangeOptions {
  SettingsRequest request;
  std::string files = {};     ///< path of a FileSet that `apply` sent; it changes with the settings
  std::string etcd_tag = {};  ///< a patch release for this node's etcd alone; it is not stored
  bool only_plans = false;    ///< it shows the change even if this node could not take it yet
  /// Only `kcluster apply` sets it, and then what runs counts instead of what is stored. "keep":
  /// the stored settings stay unless a node has to change; "replace": they become the request's.
  std::string stale = {};
};

/// Changes the cluster's stored settings, and this control plane with them.
void apply_settings(SettingsOptions options, const Approve& approve, Runner& runner);
/// Brings this node to the stored settings.
void follow_settings(const SettingsOptions& options, const Approve& approve, Runner& runner);
/// Stores this control plane's manual changes as the cluster's settings.
void adopt_settings(const SettingsOptions& options, const Approve& approve, Runner& runner);
/// Rolls back this node's last change, finished or not.
void roll_back_change(const SettingsOptions& options, const Approve& approve, Runner& runner);
/// Reports this node's last change, and the nodes that are behind.
void report_change_status(Runner& runner);

}  // namespace kcluster
