#pragma once
#include <optional>

#include "machines/executor/members.h"
#include "phases/apply/workflow.h"
#include "phases/recovery/restore_forecast.h"
#include "phases/restore/workflow.h"

namespace kcluster {

struct ClusterRestoreOptions {
  RestoreOptions restore;  ///< of these the backup, `undo` and the choices count
  bool from_member = false;
  ApplyRequest apply;
  bool unattended = false;  ///< --yes: no question comes between the plan and the run
};

/// A restore that the user has agreed to.
struct ApprovedRecovery {
  ClusterRecovery recovery;
  RestoreForecast forecast = {};  ///< empty if an earlier run showed it
};

/// `etcd restore -f`, up to the point where `apply` joins the machines that are in no cluster.
/// nullopt if that is not due: after a dry run, and after an undo.
std::optional<ApprovedRecovery> restore_machines(const ClusterRestoreOptions& options,
                                                 Executor& executor, Members& members);

}  // namespace kcluster
