#pragma once
#include <vector>

#include "host/files.h"
#include "host/system.h"

/// The directories in which a backup's copy has its decrypted data and keys. Whoever holds the lock
/// in one of them owns it, and removes it.
namespace kcluster {

inline constexpr const char *kDrillDirectory = "kcluster-drill", *kDrillLock = "lock";

/// The link in paths::state by which a directory in another place is found after a power cut.
Path drill_link(const Path& directory);

/// Starts a process that waits for the directory's lock, and then removes what is still there. It
/// outlives this process and its systemd unit. The caller holds the lock. Throws Error.
void start_drill_sweeper(const Path& directory, const Files& files, System& system);

/// Removes all but the lock, which the caller holds.
void empty_drill_directory(const Path& directory, Files& files);
/// Removes the directory and its link. The caller holds the lock.
void remove_drill_directory(const Path& directory, Files& files);

/// This user's directories that have contents and no owner.
std::vector<Path> abandoned_drill_directories(const Files& files, const System& system);
/// Removes those, as far as it can.
void remove_abandoned_drill_directories(Files& files, System& system);

}  // namespace kcluster
