#pragma once
#include "base/event.h"
#include "etcd/etcd.h"
#include "host/files.h"
#include "phases/upgrade/plan/plan.h"

namespace kcluster {

/// Whether the upgrade replaces this node's etcd with 3.7 or newer, from an older one.
bool crosses_to_etcd_3_7(const UpgradePlan& plan);

/// At every start, etcd replays its write-ahead log from the last raft snapshot, and etcd 3.7
/// panics on the v2 requests that etcd 3.5 wrote there. If this node's member still runs 3.6 and
/// has taken no snapshot since it ran 3.5, this sends read-only requests through raft until it
/// takes one.
void snapshot_old_etcd_log(const Files& files, const Etcd& etcd, const Tell& sink);

}  // namespace kcluster
