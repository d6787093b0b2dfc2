#pragma once
#include <optional>
#include <string>

#include "host/clock.h"
#include "host/files.h"

namespace kcluster {

/// What this node remembers of the changes that it saves beside its backups.
struct SavedChanges {
  std::string place = {};            ///< the directory or s3:// URL
  std::optional<Time> reached = {};  ///< a restore can go up to then
  std::string lineage = {};          ///< as in the names of the files
  std::string keys = {};  ///< a digest of the control plane's keys and version at that time
  /// The backups after a gap that have not led to saved changes, and when the last one began.
  int attempts = 0;
  Time attempted = {};
  Time postponed = {};  ///< when such a backup last had to wait for another command
};

/// Durable, 0600.
void note_saved_changes(const SavedChanges& note, Files& files);
void forget_saved_changes(Files& files);
/// nullopt: there is no such note, or it cannot be read.
std::optional<SavedChanges> saved_changes(const Files& files);

}  // namespace kcluster
