#pragma once
#include <string>
#include <vector>

#include "machines/executor/members.h"
#include "phases/apply/workflow.h"
#include "phases/backup/archived_node.h"
#include "phases/backup/stored_data.h"
#include "plan/machines/recovery.h"

namespace kcluster {

/// What the `apply` at the end of a restore will find and do, as far as the backup and the
/// machines tell beforehand.
struct RestoreForecast {
  Survey survey;
  FleetPlan plan;
  std::vector<std::string> differences;  ///< between the machines and the backup, as sentences

  /// Whether the real plan restarts, reconfigures and removes nothing that this did not show.
  bool covers(const Survey& found, const FleetPlan& real) const;
};

/// `archived`: nullptr for a backup without files.
RestoreForecast forecast_restore(const ClusterRecovery& recovery, const StoredData& stored,
                                 const ApplyRequest& request, Members& members, Runner& runner,
                                 const ArchivedNode* archived);

}  // namespace kcluster
