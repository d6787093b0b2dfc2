#pragma once
#include <cstdint>
#include <map>
#include <string>

#include "host/files.h"

namespace kcluster {

/// What a file system lies on, as /sys tells. All is empty if it has no block device of its own.
struct Volume {
  std::map<std::string, std::uint64_t> disks;  ///< the whole disks below it, with their bytes
  std::string grow_command;                    ///< for a logical volume that has room to grow
};

/// `device` is the file system's st_dev.
Volume observe_volume(std::uint64_t device, const Files& files);

}  // namespace kcluster
