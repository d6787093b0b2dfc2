#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/s3_location.h"
#include "phases/backup/backup_names.h"
#include "s3/bucket.h"
#include "workflow/runner.h"

namespace kcluster {

class ControlPlaneBackups;
struct BackupHistory;

enum class PlainBackups { accepted, refused };

/// A place that holds backups: a directory, a prefix in a bucket, or a file's control planes. In a
/// bucket a backup counts as verified once NAME.sha256 lies beside it, and a marker in histories/
/// names its history.
class BackupStore {
 public:
  /// `location` is a path or an s3:// URL. Throws Error (exit usage) if there are no credentials.
  BackupStore(const std::string& location, const S3Options& options, Runner& runner);
  /// Only for reading.
  BackupStore(std::shared_ptr<ControlPlaneBackups> control_planes, Runner& runner);

  bool is_remote() const { return bucket_.has_value(); }
  /// The path or URL of a backup in it; without a name, its own.
  std::string location(const std::string& name = {}) const;

  /// Lists a bucket, and writes, reads and deletes a small object there. A dry run only lists.
  void check_access();

  /// Oldest first. A bucket is listed only once; upload() adds to that list.
  std::vector<StoredBackup> list() const;

  /// What a user means by the location, best first: the object that it names (with the name ""), or
  /// the backups below it, newest first. Throws Error (exit usage) if they are of several clusters,
  /// or of rival histories, or if all are refused.
  std::vector<StoredBackup> candidates(PlainBackups plain = PlainBackups::accepted) const;

  /// By its first bytes; by its name if those cannot be read. Any thread may call it.
  bool is_encrypted(const StoredBackup& backup) const;

  /// A remote one is downloaded into a temporary file.
  std::unique_ptr<FileBytes> open(const StoredBackup& backup) const;

  /// Uploads it and reads it back. Throws Error if other bytes come back, and deletes those.
  void upload(StoredBackup backup, const FileBytes& file);

  void remove(const StoredBackup& backup);

  /// For what lies beside the backups; paths are relative to the location. The sizes, by name. A
  /// control plane does not tell those.
  std::map<std::string, std::uint64_t> files_in(const std::string& directory) const;
  std::unique_ptr<FileBytes> fetch(const std::string& path, std::uint64_t size) const;
  /// Only its owner can read it. It is read back from a bucket.
  void put(const std::string& path, const FileBytes& file);
  void erase(const std::string& path);

 private:
  std::string key_of(const std::string& name) const;
  std::string marker_key(const StoredBackup& backup) const;
  void list_bucket() const;
  std::vector<StoredBackup> named_object() const;
  std::string read_back(const std::string& name, const FileBytes& file);
  void remove_stray_markers(const StoredBackup& newest);
  void abort_old_uploads(const StoredBackup& newest);

  Runner& runner_;
  Path directory_;
  S3Location prefix_;
  std::optional<Bucket> bucket_;
  std::shared_ptr<ControlPlaneBackups> control_planes_;
  mutable std::optional<std::vector<StoredBackup>> listed_;
  mutable std::vector<StoredBackup> stray_markers_;  ///< their backups are not there
};

/// "to-revision-N" for a history that has no ID.
std::string history_label(const BackupHistory& history);

}  // namespace kcluster
