#pragma once
#include <optional>

#include "base/report.h"
#include "etcd/etcd.h"
#include "phases/restore/table.h"
#include "snapshot/verify.h"

namespace kcluster {

/// What goes when a snapshot's data take the place of those that etcd has now.
struct LostWrites {
  std::optional<std::int64_t> writes;  ///< since the snapshot; nullopt: etcd does not answer
  ObjectChanges objects;               ///< kinds whose number differs: before = in etcd now
};

/// What etcd has now.
struct LiveData {
  std::optional<std::int64_t> revision;                         ///< nullopt: it does not answer
  std::optional<std::map<std::string, std::uint64_t>> objects;  ///< of each kind
};

/// Asks for the keys of all objects, a page at a time.
LiveData read_live_data(const Etcd& etcd);

/// The snapshot has to be sound.
LostWrites lost_writes(const FileBytes& snapshot, const SnapshotReport& seen, const LiveData& now);

/// "lostWrites", to be shown before anybody is asked.
Result lost_result(const LostWrites& lost);

}  // namespace kcluster
