#pragma once
#include <map>
#include <string>

#include "host/clock.h"
#include "kube/client.h"

/// What the cluster remembers of the removal of deleted volumes, in a ConfigMap of kube-system.
namespace kcluster {

struct VolumeRemoval {
  std::string claim, node;
  Time time = {};
  bool is_early = false;  ///< its disk was short of space
};

struct VolumeLog {
  /// etcd's cluster ID, which every restore changes, and when it was first seen. A backup may have
  /// a volume as deleted that was in use again later, so no volume's time begins before that.
  std::string history = {};
  Time since = {};
  std::map<std::string, VolumeRemoval> removals = {};  ///< by volume; noted before they begin
};

/// Leaves out the entries that are damaged.
VolumeLog read_volume_log(const Client& api);

/// Does nothing if the log is of that history already.
void note_volume_history(const std::string& history, Time now, Client& api);
/// After note_volume_history(). The log keeps the newest thousand.
void note_volume_removal(const std::string& volume, const VolumeRemoval& removal, Client& api);

}  // namespace kcluster
