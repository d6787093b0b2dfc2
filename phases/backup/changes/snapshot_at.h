#pragma once
#include <functional>
#include <memory>

#include "archive/archive.h"
#include "host/files.h"
#include "phases/backup/changes/reader.h"
#include "snapshot/verify.h"

/// Turns a snapshot into that of another revision. All commands with --at use this.
namespace kcluster {

/// etcd has dropped the history that was asked for.
class Compacted : public Error {
 public:
  using Error::Error;
};

/// A copy of a snapshot's database in a temporary file.
class MovedSnapshot {
 public:
  /// Throws Error if the snapshot is damaged; `name` is for that.
  MovedSnapshot(const FileBytes& snapshot, Digest digest, const std::string& name,
                Path temporary_directory, Advance pace);
  ~MovedSnapshot();

  /// Adds the changes up to the moment. Only the last write of each key goes in, so the time and
  /// the memory depend on the number of keys, and hardly on that of the writes.
  Reach go_forward(ChangeReader& changes, const PointInTime& moment);
  /// Removes what was written after that revision. Throws Compacted.
  void go_back(std::int64_t revision);

  /// The result as a snapshot file, or as a copy of `archive`, whose bytes `original` has.
  std::unique_ptr<FileBytes> as_snapshot();
  std::unique_ptr<FileBytes> as_archive(const ArchiveSeen& archive, const FileBytes& original,
                                        Time time);

 private:
  std::string checksum() const;

  Path directory_;
  Advance pace_;
  std::unique_ptr<NewFile> database_;
  SnapshotContents original_;
};

/// The writes that a sound snapshot still has the history of, as etcd's watch would report them.
Frame history_in(const FileBytes& snapshot, Digest digest, Time taken);

}  // namespace kcluster
