#pragma once
#include "etcd/etcd.h"
#include "ports/ports.h"

namespace kcluster {

/// Removes all earlier versions of all objects from the database of each etcd member: compacts the
/// history, and then defragments the members one at a time. Their write-ahead logs stay as they
/// are. Throws Error if a member does not respond.
void purge_etcd_history(const EtcdAccess& access, const Ports& ports);

}  // namespace kcluster
