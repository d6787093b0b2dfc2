#pragma once
#include "base/event.h"
#include "etcd/etcd.h"
#include "phases/reconfigure/plan/change.h"

/// Changing a cluster whose etcd has raised the alarm NOSPACE and accepts no writes.
namespace kcluster {

/// Throws Error if the change could not store its objects. Only a larger quota for a single member
/// makes room.
void refuse_while_full(const NodeChange& change, const Etcd& etcd);

/// Disarms the alarm if the change has given the only member such a quota.
void disarm_after_new_quota(const NodeChange& change, Etcd& etcd, const Tell& tell);

}  // namespace kcluster
