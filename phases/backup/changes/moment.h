#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "phases/backup/changes/change.h"
#include "phases/backup/changes/store.h"

namespace kcluster {

/// The value of --at. With neither a time nor a revision, it is the latest state that was saved.
struct PointInTime {
  std::optional<Time> time = {};
  std::optional<std::int64_t> revision = {};

  bool is_latest() const { return !time && !revision; }
  bool is_before(const KeyChange& change) const {
    return (time && *time < change.time) || (revision && *revision < change.revision);
  }
  /// As --at takes it.
  std::string text() const;
};

/// "latest", an age such as "20m", "revision=1234", an RFC 3339 time, or "14:30" or
/// "2027-01-09 14:30" in this computer's zone. Throws Error (exit usage).
PointInTime parse_moment(const std::string& text, Time now);

/// A time that is so much behind the last saved change still means that one, because the next save
/// may not have been due yet.
inline constexpr Seconds kSaveInterval{90};

/// Those of `candidates` that lead to the moment, judged by their files' names; the best comes
/// first. Throws Error (exit usage) that says which times can be reached, if there is none.
std::vector<StoredBackup> backups_for(const PointInTime& moment,
                                      std::vector<StoredBackup> candidates,
                                      const ChangeStore& changes);

}  // namespace kcluster
