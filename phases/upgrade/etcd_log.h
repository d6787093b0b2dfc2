#pragma once
#include "base/event.h"
#include "etcd/etcd.h"
#include "host/files.h"
#include "phases/upgrade/plan/plan.h"

namespace kcluster {

/// Whether the upgrade replaces this node's etcd with 3.`minor` or newer, from an older one.
bool crosses_to_etcd(unsigned minor, const UpgradePlan& plan);

/// At every start, etcd replays its write-ahead log from the last raft snapshot, and etcd 3.7
/// panics on the v2 requests that etcd 3.5 wrote there. If this node's member still runs 3.6 and
/// has taken no snapshot since it ran 3.5, this sends read-only requests through raft until it
/// takes one.
void snapshot_old_etcd_log(const Files& files, const Etcd& etcd, const Tell& sink);

/// etcd 3.6 takes the entry with which a 3.5 cluster began for a downgrade, and then writes a raft
/// snapshot in the middle of its replay. At its next start, it no longer counts the members that
/// joined after that point, and drops their responses. So a 3.5 member that has peers takes its
/// first snapshot before the upgrade, which makes etcd skip that entry.
void snapshot_young_etcd_log(const Files& files, const Etcd& etcd, const Tell& sink);

}  // namespace kcluster
