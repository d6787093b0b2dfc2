#pragma once
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "archive/sealed_file.h"
#include "base/s3_location.h"
#include "host/temporary_file.h"
#include "observe/etcd.h"
#include "phases/backup/backup_names.h"
#include "phases/backup/backup_store.h"
#include "phases/backup/changes/store.h"
#include "workflow/runner.h"

namespace kcluster {

struct BackupRequest {
  EtcdSeen access;
  std::string place = ".";  ///< a file, a directory, an s3:// URL, or "-" for `write_out`
  bool snapshot_only = false, encrypt = false;
  Retention retention = {};
  S3Options store = {};
  bool drill = false;
  /// A schedule: no backup is taken if the bucket has one of this cluster since its last time.
  std::string once_per = {};
  std::function<void(std::string_view)> write_out = {};
  bool keeps_changes = false;  ///< the changes after this backup are saved beside it
  std::string key_file = {};   ///< the path of the key or the public key, if there is one

  bool leaves_machine() const { return place == "-" || is_s3_url(place); }
  BackupNames names() const {
    if (snapshot_only) return snapshot_names;
    return encrypt ? sealed_names : archive_names;
  }
};

/// Where a new backup goes. The caller writes it to file() in files(), then calls deliver() and
/// prune(). One that leaves the machine is written to a temporary file first.
class BackupDestination {
 public:
  /// Throws Error if a bucket cannot be listed, before any snapshot is taken for nothing.
  BackupDestination(const BackupRequest& request, Runner& runner);

  Files& files() { return request_.leaves_machine() ? staged_ : runner_.observed().files; }
  const Path& file() const { return file_; }
  /// As the user knows it; an object's name is known only after deliver().
  const std::string& name() const { return name_; }

  /// Right before the file is written. It makes its directory, and removes the temporary files of
  /// interrupted backups.
  void prepare();

  /// In paths::own_backups, it removes older backups of that cluster if the disk would run short.
  /// Throws Error if there is still no room for one of `size` bytes.
  void make_room(const std::function<std::string()>& cluster, std::uint64_t size);

  /// The newest verified backup of that history in the bucket, if `is_recent` accepts its time. It
  /// then takes the place of a new one.
  std::optional<StoredBackup> adopt_newest(const BackupPosition& position,
                                           const std::function<bool(Time)>& is_recent);

  void deliver(const BackupPosition& position, const SealSource* seal);

  /// Warns if another history of this cluster uploads there too, and returns that warning or "".
  std::string warn_of_conflict() const;

  /// Applies the retention, and reports what it removes. Removes nothing, with a warning, when the
  /// new backup does not continue an older one: that may then be the last copy of the data.
  void prune(const SealSource* seal);

 private:
  bool is_own_directory() const;
  std::vector<StoredBackup> surplus(const ChangeStore& changes) const;
  std::string reason_to_keep(const std::vector<StoredBackup>& older, const SealSource* seal) const;

  const BackupRequest& request_;
  Runner& runner_;
  StagedFiles staged_;
  std::optional<BackupStore> store_;  ///< none for a file and for standard output
  StoredBackup backup_;
  Path file_;
  std::string name_;
};

}  // namespace kcluster
