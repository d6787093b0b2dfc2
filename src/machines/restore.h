#pragma once
#include "machines/members.h"
#include "machines/workflow.h"
#include "phases/restore/workflow.h"

namespace kcluster {

struct ClusterRestoreOptions {
  RestoreOptions restore;  ///< of these the backup, `undo` and the choices count
  bool from_member = false;
  ApplyRequest apply;
};

/// `etcd restore -f`, up to the point where `apply` joins the machines that are in no cluster.
/// Returns whether that is due: not after a dry run, and not after an undo.
bool restore_machines(const ClusterRestoreOptions& options, Members& members, Runner& runner);

}  // namespace kcluster
