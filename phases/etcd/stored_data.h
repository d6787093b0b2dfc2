#pragma once
#include <map>
#include <set>
#include <string>

#include "host/files.h"

namespace kcluster {

/// What Kubernetes keeps in a database of etcd.
struct StoredData {
  std::map<std::string, std::uint64_t> objects;  ///< of each kind: "/registry/pods/" -> 12
  /// How values are encrypted, as form_of() gives it; "" stands for Secrets in plain text.
  std::set<std::string> forms;
  std::string cluster;  ///< the UID of namespace kube-system, which identifies a cluster; "": none
};

/// Reads a snapshot or a member's database that was found sound.
StoredData read_stored_data(const FileBytes& database);

}  // namespace kcluster
