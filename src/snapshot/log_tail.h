#pragma once
#include <string>
#include <vector>

#include "host/files.h"
#include "snapshot/contents.h"

namespace kcluster {

/// The end of a member's write-ahead log, which its database does not have yet. etcd acknowledges a
/// write once a majority has it in the log, and writes the database later.
struct LogTail {
  /// Each is an etcdserverpb.InternalRaftRequest, in the order of the log. Those that the member
  /// does not know to be committed are among them: the leader may have acknowledged them.
  std::vector<std::string> requests;
  std::string fault;  ///< why later entries are missing; "": none are
};

/// `directory` is member/wal, or the member's --wal-dir. raft_log.h describes the format. A last
/// record that a crash has torn was never acknowledged, and is no fault.
LogTail read_log_tail(const Path& directory, const SnapshotContents& database, const Files& files);

}  // namespace kcluster
