#pragma once
#include <optional>
#include <string>
#include <vector>

#include "phases/restore/workflow.h"

namespace kcluster {

struct RestorePlanOptions {
  BackupChoice backup;
  std::vector<std::string> destroyed;
  std::string only;  ///< the one member that is restored; the others join it again
  std::optional<std::int64_t> bump;
  std::string output = "restore.json";
};

/// Writes the restore file for several members, and reports what to run on each of them.
void plan_member_restore(const RestorePlanOptions& options, Runner& runner);

}  // namespace kcluster
