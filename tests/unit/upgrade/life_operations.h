#pragma once
#include <span>
#include <string>

#include "tests/unit/upgrade/simulated_cluster.h"

namespace kcluster {

/// Something that an administrator does to a cluster, through the command's real workflow.
struct LifeOperation {
  enum class Data { kept, restored, undone };

  const char* command;  ///< "upgrade apply"
  void (*run)(Runner&);
  Data data = Data::kept;  ///< what becomes of the cluster's data
  const char* variant = "";

  std::string name() const { return std::string(command) + variant; }
};

/// All but a whole CA rotation, which takes long and only repeats its stages.
std::span<const LifeOperation> life_operations();
const LifeOperation& life_operation(const std::string& name);

/// `etcd backup` writes it, and `etcd restore` reads it.
inline constexpr const char* kLifeBackup = "/root/backup.tar";

}  // namespace kcluster
