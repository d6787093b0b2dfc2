#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>

#include "observe/tracked_files.h"

/// A node's tracked files as they were when it was last seen healthy. `doctor` writes this record
/// and compares with it, and HealthyRecordKeeper makes it follow kcluster's own changes.
namespace kcluster {

struct HealthyRecord {
  Time time{};
  TrackedFiles files;
  std::map<std::string, std::string> objects = {};  ///< as in observe/tracked_objects.h
  /// The patterns that were searched for `files`. Only a file that matches one can be called new.
  std::set<std::string> patterns = tracked_patterns();
};

/// nullopt: there is none, or an upgrade by other means or a killed command has outdated it.
std::optional<HealthyRecord> read_healthy_record(const Files& files);
void write_healthy_record(const HealthyRecord& record, Files& files);
/// Makes the record unreadable until it is written again, in case the writer is killed meanwhile.
void suspend_healthy_record(const HealthyRecord& record, Files& files);

}  // namespace kcluster
