#pragma once
#include "diagnosis/health_finding.h"
#include "status/cluster_status.h"

namespace kcluster {

/// etcd 3.5 does not tell its quota. Its members get the one of this node's manifest.
void add_quota_of_manifest(EtcdHealth& etcd, const Files& files);

/// What the fullest member uses of its quota; nullopt: that is not known.
std::optional<Fill> etcd_fill(const EtcdHealth& etcd);

/// Whether much of a member's database is unused, and a defragmentation is so short that requests
/// only wait a moment.
bool may_defragment_unnoticed(const EtcdHealth& etcd);

/// The database is near its quota, grows towards it, or is mostly unused.
HealthFindings etcd_space_findings(const ClusterStatus& status, Time now);

}  // namespace kcluster
