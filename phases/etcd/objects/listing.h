#pragma once
#include <vector>

#include "base/report.h"
#include "kube/client.h"
#include "phases/etcd/objects/source.h"

/// `kcluster etcd objects`.
namespace kcluster {

/// Keeps only what the table of objects_result() needs, and on request its UID and its owners.
void reduce_to_row(SavedObject& saved, bool keeps_owners);

/// A List. With a cluster, only those that it has lost or changed, and when if that is known.
Result objects_result(SelectedObjects selected, const Client* cluster, bool shows_secrets);

}  // namespace kcluster
