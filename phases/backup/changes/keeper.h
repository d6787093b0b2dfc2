#pragma once
#include <functional>
#include <string>

#include "phases/backup/backup_destination.h"
#include "phases/backup/changes/writer.h"
#include "status/saved_changes.h"

namespace kcluster {

/// Keeps the changes in the directory or bucket of a request, on a control plane.
class ChangeKeeper {
 public:
  /// The arguments must outlive it.
  ChangeKeeper(const BackupRequest& request, const Etcd& etcd, const SealSource* seal,
               Runner& runner);

  /// Begins the changes of a backup that has just been stored.
  void begin(const std::string& backup, std::int64_t revision, bool follows_gap);

  /// Continues the newest backup's changes, or counts those that another control plane has just
  /// saved. Throws ChangesEnded.
  void save();

  /// After ChangesEnded. Returns why no backup is to be taken now, or "" and notes the attempt.
  /// Throws Error if a backup would hide the data of a lost etcd, or if the last attempt has
  /// failed.
  std::string prepare_backup(const std::string& cluster);

 private:
  std::string lineage_of(const EtcdNow& now) const;
  std::optional<ChangeChain> newest_chain(const std::string& lineage) const;
  void append(const StoredChanges& last, const EtcdNow& now);
  void note_saved(const StoredChanges& file);
  void remove_undone_backups(const EtcdNow& now);
  void tidy(Time now);

  const BackupRequest& request_;
  const Etcd& etcd_;
  const SealSource* seal_;
  Ports& ports_;
  BackupStore backups_;
  ChangeStore changes_{backups_};
  SavedChanges note_;
  std::string keys_;  ///< as in SavedChanges; "": they cannot be read now
};

}  // namespace kcluster
