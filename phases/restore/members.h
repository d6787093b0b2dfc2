#pragma once
#include <string>
#include <vector>

#include "phases/restore/workflow.h"

namespace kcluster {

struct BarrierOptions {
  std::string plan_file;
  BackupChoice backup;
  RestoreChoices choices;
  std::vector<std::string> receipts;
  bool undo = false;
};

/// This node's three steps in a restore of several members. Each is run on all nodes before the
/// next one begins on any; the first two report a receipt.
void stop_member(const BarrierOptions& options, Runner& runner);
void build_member(const BarrierOptions& options, Runner& runner);
void start_member(const BarrierOptions& options, Runner& runner);

}  // namespace kcluster
