#pragma once
#include <functional>
#include <vector>

#include "base/report.h"
#include "kube/client.h"
#include "ports/ports.h"

namespace kcluster {

struct UndeleteChoices {
  bool replaces = false;
  Millis timeout = std::chrono::minutes(5);  ///< for the workloads to get ready
};

/// Brings those objects of a backup back. `approve` gets the plan and whether that changes
/// anything, and returns whether to go on. Throws Error with all that failed or is not ready.
void undelete(std::vector<Json> objects, const UndeleteChoices& choices, Client& api,
              const Clock& clock,
              const std::function<bool(const Result& plan, bool changes)>& approve);

}  // namespace kcluster
