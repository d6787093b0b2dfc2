#pragma once
#include <string_view>
#include <vector>

#include "host/files.h"

namespace kcluster {

/// One line of the mount table.
struct Mounted {
  Path point;
  std::string type, source;  ///< "tmpfs", "/dev/sda1"
};

/// The table of /proc/self/mountinfo's text (man 5 proc), its octal escapes undone.
std::vector<Mounted> read_mounts(std::string_view mountinfo);

/// The mount points named by /proc/self/mountinfo's text (man 5 proc), its octal escapes undone.
std::vector<Path> mount_points(std::string_view mountinfo);

/// Whether path is folder itself or lies below it; both absolute and without links.
bool lies_in(const Path& path, const Path& folder);

/// The mounts at or below a path without links, in the order in which they can be unmounted.
std::vector<Mounted> mounts_in(const Path& path, const std::vector<Mounted>& mounts);

/// A command line with which the user can delete that tree. It first unmounts whatever is mounted
/// there, and deletes nothing unless that has worked.
std::string removal_command(const Path& path, const std::vector<Mounted>& mounts,
                            const Files& files);

}  // namespace kcluster
