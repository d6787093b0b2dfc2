#pragma once
#include <string>
#include <vector>

#include "base/event.h"
#include "host/clock.h"
#include "kube/client.h"
#include "plan/restore/plan.h"

namespace kcluster {

struct IsolationPlan {
  Rehearsal rehearsal = Rehearsal::none;
  std::string endpoint;            ///< the copy's own, HOST:PORT
  std::vector<std::string> nodes;  ///< of the backup: they belong to the original
};

/// Removes from a restored copy all that leads to the original cluster: its endpoint, its virtual
/// IP and its Nodes. If the workloads are held, it returns only once this API server refuses to
/// start them. The scheduler must not have run yet.
void isolate_copy(const IsolationPlan& plan, Client& api, const Clock& clock, const Tell& sink);

}  // namespace kcluster
