#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "workloads/disk_report.h"
#include "workloads/volume_log.h"
#include "workloads/volume_policy.h"

/// How long each deleted volume of local-path stays. The timer, `status` and the plan of `apply`
/// all judge by this.
namespace kcluster {

struct VolumeNode {
  bool is_ready = false;
  std::optional<DiskReport> short_disk = {};
};

struct SeenVolumes {
  LocalPathClass storage_class = {};
  std::vector<LocalVolume> volumes = {};  ///< of all classes
  VolumeLog log = {};
  std::map<std::string, VolumeNode> nodes = {};  ///< of the kept volumes, unless they are gone
};

SeenVolumes read_volumes(const Client& api, const LocalPathClass& storage_class, Time now);

struct KeptVolume {
  LocalVolume volume;
  Time since, until;
  std::string obstacle = {};  ///< why it cannot be removed now: "its node is not ready"
  /// Of its disk, if that is short of space.
  std::optional<int> free_percent = {};
};

/// The one that was deleted first comes first.
std::vector<KeptVolume> kept_volumes(const SeenVolumes& seen, Seconds keep);

/// Those whose time is over, and the oldest of each disk that is short of space. Such a disk loses
/// one at a time, and only after it has been measured without the last one.
std::vector<KeptVolume> volumes_to_remove(const SeenVolumes& seen, Seconds keep, Time now);

}  // namespace kcluster
