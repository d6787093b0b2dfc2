#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/clock.h"
#include "host/files.h"

namespace kcluster {

/// How backups of a kind are named, with a time like 20261121T200000Z between.
struct BackupNames {
  std::string_view begin, end;
  bool operator==(const BackupNames&) const = default;
};
inline constexpr BackupNames archive_names{"kcluster-", ".tar"},
    sealed_names{"kcluster-", ".tar.sealed"}, age_names{"kcluster-", ".tar.age"},
    snapshot_names{"etcd-", ".db"};

/// Where in which cluster's history a backup was taken.
struct BackupPosition {
  std::string cluster;  ///< twelve hex digits; "": unknown
  std::int64_t revision = 0;
  std::string history = {};  ///< etcd's cluster ID, which every restore changes; "": unknown
  bool has_quorum = true;    ///< false: from a member that was cut off, whose data may be old
};

/// Of the UID of the namespace kube-system, or of another hexadecimal ID.
std::string short_cluster_id(std::string id);

/// As the names of backups and restores have a time: "20261121T200000Z".
std::string time_stamp(Time now);
/// Lenient: it does not look at the letters.
std::optional<Time> parse_time_stamp(const std::string& stamp);

/// The file of a backup that begins now. In a bucket, in paths::own_backups, and without the
/// private key, its name has the position, too: "kcluster-TIME-CLUSTER-REVISION.tar".
std::string backup_name(const BackupNames& names, Time now, const BackupPosition& position = {});

/// A backup in a directory or a bucket, as its name describes it.
struct StoredBackup {
  std::string name;
  BackupNames kind;
  Time taken{};
  BackupPosition position = {};
  std::uint64_t size = 0;
  bool verified = true;                                 ///< false: its upload was never read back
  std::optional<Time> stored = {}, history_began = {};  ///< by the clock of a bucket's store
  bool is_extra = false;  ///< taken out of turn after a gap in the changes
};

/// Whether a file of that name, whoever chose it, is probably a backup.
bool has_backup_ending(const std::string& name);

/// nullopt unless it is exactly a name that backup_name() gives.
std::optional<StoredBackup> parse_backup_name(const std::string& name);
std::optional<StoredBackup> parse_backup_name(const std::string& name, const BackupNames& kind);

/// What a backup's name cannot say without hiding it from version 0.2.0 is in the name of a marker:
/// "NAME_HISTORY_BEGAN", then "_no-quorum" if that applies.
std::string marker_name(const StoredBackup& backup);
/// The backup that it describes; nullopt unless it is exactly a name that marker_name() gives.
std::optional<StoredBackup> parse_marker_name(const std::string& name);

/// A backup stays if either rule keeps it. With neither, all stay.
struct Retention {
  std::size_t keep = 0;  ///< the newest so many
  Seconds keep_for{0};

  bool is_set() const { return keep > 0 || keep_for > Seconds(0); }
};

/// Those of `all`, oldest first, that may go now that `newest` is there: only backups of its kind
/// and cluster, and never itself, whatever the clock said when the others were taken. Unverified
/// ones take no place among the newest, and go after a day. Extra ones take no place either.
std::vector<StoredBackup> surplus_backups(const std::vector<StoredBackup>& all,
                                          const StoredBackup& newest, const Retention& retention);

/// Removes what interrupted backups left in a directory: dot-temp files of exactly such names
/// that nobody writes any more. Returns what is gone.
std::vector<Path> clear_left_backups(const Path& folder, Files& files);

}  // namespace kcluster
