#pragma once
#include <optional>
#include <string>
#include <vector>

#include "phases/backup/backup_names.h"

namespace kcluster {

/// The backups of a cluster from one restore to the next. A restored copy has the cluster's ID and
/// its bucket, and cannot know whether the original still runs. Only the order of their uploads
/// tells a successor from a copy. docs/backup.md has the rules.
struct BackupHistory {
  std::string cluster;  ///< "": these backups' names have no position
  std::string id;       ///< "": none of them has a marker
  Time began = Time::max(), last{};
  std::vector<StoredBackup> backups = {};  ///< by revision, then by time

  std::int64_t revision() const { return backups.back().position.revision; }
};

/// What another history of the same cluster is to this one.
enum class HistoryRelation {
  rival,     ///< it has uploaded since this one began, or comes from a later restore
  earlier,   ///< it has not, but its next backup may still be due
  replaced,  ///< it has missed its rounds while this one went on
  expired,   ///< this one has gone on alone for five weeks
};
HistoryRelation relation_of(const BackupHistory& other, const BackupHistory& own);

/// The backups of one location.
class BackupHistories {
 public:
  explicit BackupHistories(std::vector<StoredBackup> backups);

  /// The one with the latest upload comes last.
  const std::vector<BackupHistory>& all() const { return all_; }
  /// The backup must be one of theirs.
  const BackupHistory& of(const StoredBackup& backup) const;
  std::vector<const BackupHistory*> related(const BackupHistory& own,
                                            HistoryRelation relation) const;

  /// The backup that may stand in for another one of that history, if it is recent enough.
  std::optional<StoredBackup> newest_at(const BackupPosition& position) const;

  /// The newest backup of a rival that has uploaded since this one's history last did.
  std::optional<StoredBackup> conflict_with(const StoredBackup& newest) const;

  /// What the writer of `newest` may remove.
  std::vector<StoredBackup> surplus(const StoredBackup& newest, const Retention& retention) const;

 private:
  std::vector<BackupHistory> all_;
};

}  // namespace kcluster
