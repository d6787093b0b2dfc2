#pragma once
#include <map>
#include <set>
#include <string>

#include "base/json.h"
#include "host/files.h"

namespace kcluster {

/// What Kubernetes keeps in a database of etcd.
struct StoredData {
  std::map<std::string, std::uint64_t> objects;  ///< of each kind: "/registry/pods/" -> 12
  /// How values are encrypted, as form_of() gives it; "" stands for Secrets in plain text.
  std::set<std::string> forms;
  std::string cluster;  ///< the UID of namespace kube-system, which identifies a cluster; "": none
  std::map<std::string, Json> nodes = {};                 ///< by name, as stored_node() gives them
  std::map<std::string, std::string> pod_addresses = {};  ///< by the pods' UIDs
  std::set<std::string> webhooks = {};                    ///< the names of their configurations
  /// The stored form of the ConfigMaps in which kubeadm and kcluster keep the cluster's settings.
  std::map<std::string, std::string> config_maps = {};
  bool holds_workloads = false;  ///< it has the admission policy of a rehearsal

  /// "" if there is none, or if it is encrypted.
  std::string setting(const std::string& config_map, const std::string& key) const;
};

/// Reads a snapshot or a member's database that was found sound.
StoredData read_stored_data(const FileBytes& database);

}  // namespace kcluster
