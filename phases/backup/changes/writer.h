#pragma once
#include <optional>
#include <string>

#include "phases/backup/changes/frame.h"
#include "phases/backup/changes/store.h"

/// Reads etcd's history, and stores it.
namespace kcluster {

/// etcd cannot continue the saved changes, so a new backup has to begin them again.
class ChangesEnded : public Error {
 public:
  using Error::Error;
};

/// For EtcdAccess::largest_response. An event has two values, and etcd may be set to take 10 MiB
/// each.
inline constexpr std::size_t kLargestEvent = 64U << 20U;

/// An etcd that has a quorum, as it is now.
struct EtcdNow {
  const Etcd* etcd = nullptr;
  std::string history;  ///< as in BackupPosition
  std::int64_t revision = 0;
  Time time = {};  ///< after the revision was read
};

/// Reads the revision linearizably. Throws if etcd has no quorum.
EtcdNow etcd_now(const Etcd& etcd, const Clock& clock);

/// Writes into `out` what has changed after `last`, which is a backup's last file, or describes the
/// backup itself. Returns the name under which that is to be stored. Throws ChangesEnded.
StoredChanges stage_changes(const StoredChanges& last, const EtcdNow& now, const SealSource* seal,
                            NewFile& out);

/// Joins the files of each hour that has ended, so that a day has 24. A damaged file is removed,
/// which shows as a gap.
void join_old_changes(const std::string& backup, Time now, ChangeStore& store,
                      const Path& temporary_directory, const Tell& sink);

/// What etcd still has of its history, without the values. The header's time is where that begins.
Frame etcd_history(const EtcdNow& now);

}  // namespace kcluster
