#pragma once
#include <string>

#include "base/event.h"
#include "etcd/etcd.h"
#include "host/files.h"

namespace kcluster {

/// At every start, etcd replays its write-ahead log from the last raft snapshot, and etcd 3.7
/// panics on the v2 requests that etcd 3.5 wrote there. If this node's member is about to be
/// replaced by the etcd 3.7 of `next_manifest` and has taken no snapshot since it ran 3.5, this
/// sends read-only requests through raft until it takes one.
void snapshot_old_etcd_log(const std::string& next_manifest, const Files& files, const Etcd& etcd,
                           const Tell& sink);

}  // namespace kcluster
