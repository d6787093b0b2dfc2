#pragma once
#include <map>
#include <string>
#include <vector>

#include "host/files.h"
#include "kube/client.h"
#include "manifest/pod_items.h"
#include "plan/reconfigure/settings.h"

namespace kcluster {

/// Compares this control plane with the other nodes, by their mirror pods and by the configuration
/// that their kubelets report. It asks for each of these once, when it is needed.
class OtherNodes {
 public:
  /// `nodes` are all of the cluster. The files must outlive it.
  OtherNodes(std::string own, std::vector<Json> nodes, Client api, const Files& files);

  /// Why this node's value of that setting is not the cluster's; "": no node has another.
  std::string disagreement(const SettingChange& change);
  /// Whether this node's kubelet runs with the stored value, although its file has another.
  bool has_stored_value_here(const SettingChange& change);
  bool run_this_version();

 private:
  using Flat = std::map<std::string, Json>;

  std::vector<std::string> control_planes() const;
  /// Both are empty if the node does not respond.
  const std::vector<PodItem>& pod_on(const std::string& node, const std::string& component);
  Flat& kubelet_on(const std::string& node);
  std::string node_with_other_item(const std::string& component, const PodItem& item);
  std::string node_with_other_kubelet(const SettingChange& change);

  std::string own_;
  std::vector<Json> nodes_;
  Client api_;
  const Files& files_;
  std::map<std::string, std::vector<PodItem>> pods_;
  std::map<std::string, Flat> kubelets_;
};

/// Whether the setting of that key decides that part of a static pod.
bool decides(const std::string& key, const ManualChange& part);

}  // namespace kcluster
