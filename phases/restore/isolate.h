#pragma once
#include <string>
#include <vector>

#include "base/event.h"
#include "config/types.h"
#include "host/clock.h"
#include "kube/client.h"
#include "plan/restore/plan.h"

namespace kcluster {

struct IsolationPlan {
  Rehearsal rehearsal = Rehearsal::none;
  std::string endpoint;                ///< the copy's own, HOST:PORT
  std::vector<std::string> nodes;      ///< of the backup: they belong to the original
  std::vector<std::string> own_nodes;  ///< that start together
};

/// Why an API server with that configuration would use an etcd on another machine, which is the
/// original's; "" if it would not. `own` is the address of its own machine.
std::string foreign_etcd_fault(const ClusterConfiguration& cluster, const std::string& own = {});

/// Why that cluster could not hold its workloads in that rehearsal; "" if it can, or need not.
std::string hold_fault(const ClusterConfiguration& cluster, Rehearsal rehearsal);
inline constexpr const char* kDrillInstead = "test the backup with `kcluster etcd drill`";

/// Removes from a restored copy all that leads to the original cluster: its endpoint, its virtual
/// IP, its Nodes and their pods. If the workloads are held, it returns only once this API server
/// refuses to start them. The scheduler must not have run yet.
void isolate_copy(const IsolationPlan& plan, Client& api, const Clock& clock, const Tell& sink);

}  // namespace kcluster
