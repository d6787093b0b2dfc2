#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "snapshot/bolt_write.h"
#include "snapshot/log_tail.h"
#include "snapshot/verify.h"

namespace kcluster {

/// What a member's database would gain from its log, if etcd started on it and led the cluster.
struct Replay {
  std::int64_t revision = 0;      ///< afterwards
  std::int64_t writes = 0;        ///< the revisions that it adds
  std::string fault;              ///< why later writes are missing; "": none are
  std::vector<BoltEntry> keys;    ///< to be added to the bucket `key`
  std::vector<BoltEntry> leases;  ///< all of the bucket `lease`, unless `keys` is empty
};

/// Applies the requests that change keys and leases by etcd's rules, in memory. `seen` is the
/// report of that database, which must be sound.
Replay replay_log(const FileBytes& database, const SnapshotReport& seen, const LogTail& log);

/// `copy` holds that database to its last page in use, as copy_snapshot() leaves it.
void write_replay(const Replay& replay, NewFile& copy);

}  // namespace kcluster
