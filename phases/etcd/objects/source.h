#pragma once
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "phases/backup/backup_file.h"
#include "phases/etcd/objects/key_filter.h"

/// Which state `etcd objects` and `etcd undelete` read.
namespace kcluster {

/// What a control plane does for them: this machine, or one of a Machines file.
struct ObjectReaders {
  std::function<Frame()> etcd_history;
  /// These two throw NotInBackup.
  std::function<std::vector<SavedObject>(std::int64_t revision)> from_etcd;
  std::function<std::vector<SavedObject>(const BackupFile& backup)> from_backup;
  /// Completes the user's choice with the default location. Throws Error if there is none.
  std::function<BackupChoice()> choice;
};

struct ChangeTimes {
  std::optional<Time> deleted = {}, written = {};  ///< the last of each
};

struct SelectedObjects {
  std::vector<SavedObject> objects;
  std::string source;        ///< a backup's name, or "etcd's history"
  std::optional<Time> time;  ///< of that state; a plain snapshot has none
  std::vector<std::string> notes = {};
  std::map<StoredKey, ChangeTimes> later = {};  ///< as far as saved changes or etcd still tell
};

/// The backup that is named, or its state at --at. Without a name, --at looks at etcd's history
/// first.
SelectedObjects objects_of_backup(const BackupChoice& named, bool with_later,
                                  const ObjectReaders& readers, Runner& runner);

/// Without --at, the last state before the deletion of what the filter means: from etcd's history,
/// from saved changes, or from the newest backup that has it. A named file means that file, and its
/// own history only if it lacks the objects.
SelectedObjects objects_before_deletion(const BackupChoice& named, const KeyFilter& filter,
                                        const ObjectReaders& readers, Runner& runner);

/// For ObjectReaders on a control plane.
Frame history_of_own_etcd(const Ports& ports);
void with_own_etcd_at(std::int64_t revision, const Ports& ports, const std::stop_token& stop,
                      const std::function<void(const BackupFile& snapshot)>& use);

}  // namespace kcluster
