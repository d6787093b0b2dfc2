#pragma once
#include <memory>
#include <optional>
#include <string>

#include "archive/archive.h"
#include "archive/sealed_file.h"
#include "base/s3_location.h"
#include "phases/backup/archived_node.h"
#include "phases/backup/backup_names.h"
#include "phases/backup/changes/reader.h"
#include "phases/backup/restore_source.h"
#include "snapshot/verify.h"
#include "workflow/runner.h"

namespace kcluster {

class ControlPlaneBackups;
class MovedSnapshot;

/// How the user names a backup.
struct BackupChoice {
  /// A path, an s3:// URL, or "-" for standard input. A directory or a prefix stands for its newest
  /// backup that is not damaged.
  std::string file;
  bool skip_hash_check = false;  ///< a plain snapshot need not end with its SHA-256
  /// Gets the key or passphrase of the named backup, if it turns out to be encrypted.
  std::function<SealSource(const std::string& name, SealSource::Kind kind, Runner& runner)>
      read_key;
  S3Options store = {};
  /// Whether a key was given, or encryption is configured. Anybody who can write to a bucket can
  /// put a plain backup there, so one is then opened only if `file` names it.
  std::function<bool()> expects_encryption = [] { return false; };
  /// None of its bytes will take effect, so they need not stay as they were checked.
  bool is_only_checked = false;
  /// Where the newest one is looked for if `file` is empty.
  std::shared_ptr<ControlPlaneBackups> control_planes = {};
  std::string at = {};  ///< as parse_moment() takes it; "": the backup as it was taken
  /// Without `at`, a directory or a prefix stands for its latest state instead of its newest backup.
  bool prefers_latest = false;
};

/// Where the user's words lead; nullptr: they name a local file.
std::shared_ptr<BackupStore> store_of(const BackupChoice& choice, Runner& runner);
/// What BackupStore::candidates() gives for that choice.
std::vector<StoredBackup> candidates_of(const BackupChoice& choice, const BackupStore& store);

/// Whether that failure to open a backup is a reason to try an older one.
bool is_damage(const Error& error);

/// A backup, opened: unsealed if need be, an archive held against its sums. Throws Error (usage)
/// for a file that is not there and for one that is sealed in another way, Error for a damaged
/// archive.
class BackupFile {
 public:
  BackupFile(const BackupChoice& choice, Runner& runner, const Advance& pace);
  /// One of a store's backups, with its changes up to the moment if there is one.
  BackupFile(const BackupChoice& choice, std::shared_ptr<BackupStore> store,
             const StoredBackup& backup, const std::optional<PointInTime>& moment, Runner& runner,
             const Advance& pace);
  /// For checking one of those that `etcd backup` wrote, with the key that is at hand.
  BackupFile(const Path& path, const SealSource* seal, const Files& files,
             Digest digest = Digest::required);

  const std::string& name() const { return name_; }  ///< absolute
  const std::optional<ArchiveSeen>& archive() const { return archive_; }
  const FileBytes& snapshot() const { return *snapshot_; }
  Digest digest() const { return digest_; }
  const FileBytes& bytes() const {
    if (moved_) return *moved_;
    return unsealed_ ? *unsealed_ : *file_;
  }
  /// nullopt: it is a plain snapshot, which does not say.
  std::optional<Time> taken() const;
  bool is_encrypted() const { return unsealed_ != nullptr; }
  /// A sentence on how it was protected, and what that says about who wrote it.
  std::string protection() const;
  /// For a restore; this object must outlive it.
  RestoreSource source(const Advance& pace) const;
  /// The control plane that an archive was taken on; nullptr: it is a plain snapshot.
  const ArchivedNode* node() const;
  /// What an archive lacks, and what a restore of it would not bring back, as sentences.
  std::vector<std::string> gaps(Time now) const;
  /// Tells what an archive says that it lacks, and then those of `found` that it does not say.
  void warn_of_gaps(const std::vector<std::string>& found, const Tell& tell) const;

  /// A sentence on the later states that --at reaches; "": there are none, or --at was used.
  const std::string& later_changes() const { return later_changes_; }
  /// Reads and verifies all changes beside a store's backup; nullopt: it has none.
  std::optional<Reach> read_changes(const std::function<void(const KeyChange&)>& take) const;
  /// Makes it the state of an earlier revision, which its snapshot's own history must reach.
  void go_back_to(std::int64_t revision, Time time, const Ports& ports, const Advance& pace);

 private:
  void open(std::unique_ptr<FileBytes> file, const BackupChoice& choice, Runner& runner,
            const Advance& pace);
  bool open_newest(const BackupChoice& choice, const std::optional<PointInTime>& moment, Runner& runner,
                   const Advance& pace);
  void open_stored(const StoredBackup& backup, const BackupChoice& choice,
                   const std::optional<PointInTime>& moment, Runner& runner, const Advance& pace);
  void find_changes_beside(const BackupChoice& choice, const PointInTime& moment, Runner& runner);
  void go_forward_to(const PointInTime& moment, const Ports& ports, const Advance& pace);
  void take_moved(MovedSnapshot& moved, Time time);
  void describe_changes(const Tell& sink);
  void find_snapshot();
  void open_archive(const Advance& pace);
  void warn_if_renamed(const StoredBackup& stored, const Tell& sink) const;

  std::string name_;
  std::optional<SealSource> key_;  ///< a passphrase can be read only once
  std::unique_ptr<FileBytes> file_, unsealed_, moved_, section_;
  std::shared_ptr<BackupStore> store_;
  std::optional<StoredBackup> stored_;  ///< as store_ lists it
  std::string later_changes_;
  std::optional<ArchiveSeen> archive_;
  mutable std::shared_ptr<const ArchivedNode> node_;  ///< read when it is first needed
  const FileBytes* snapshot_ = nullptr;
  Digest digest_ = Digest::required;
};

/// Throws Error (exit usage) if the file is missing or has no such key.
SealSource read_public_key(const std::string& path, const Files& files);

inline constexpr const char* only_snapshot_reason =
    "it contains only etcd's snapshot, without keys or configuration: it was taken on a machine "
    "that is no control plane, or by an upgrade with a kcluster from before 2026-12-26";

/// SHA-256 of the snapshot's database in hex: as it says itself at its end, else computed.
std::string snapshot_identity(const FileBytes& snapshot);

}  // namespace kcluster
