#pragma once
#include <map>
#include <optional>
#include <string>

#include "observe/tracked_files.h"
#include "workflow/history.h"

/// A node's tracked files as they were when it was last seen healthy. `doctor` writes this record
/// and compares with it, and the runner makes it follow kcluster's own changes.
namespace kcluster {

struct HealthyRecord {
  Time time{};
  TrackedFiles files;
  std::map<std::string, std::string> objects = {};  ///< as in observe/tracked_objects.h
};

/// nullopt: there is none, or an upgrade by other means or a killed command has outdated it.
std::optional<HealthyRecord> read_healthy_record(const Files& files);
void write_healthy_record(const HealthyRecord& record, Files& files);

/// Lives as long as one command. Nothing in it fails that command.
class HealthyRecordKeeper {
 public:
  HealthyRecordKeeper(std::string command, Files& files, const Clock& clock);

  /// Call it with the node lock, before the first change.
  void begin();
  /// A command that has succeeded vouches for the files that it has changed. Any other that leaves
  /// changes behind ends the record, which would now mix two states of the node.
  void end(HistoryEntry::State outcome);

 private:
  void update(bool has_succeeded);

  std::string command_;
  Files& files_;
  const Clock& clock_;
  std::optional<TrackedFiles> before_;
  std::optional<HealthyRecord> record_;
  bool resumes_ = false;  ///< an earlier run may have written all the files
};

}  // namespace kcluster
