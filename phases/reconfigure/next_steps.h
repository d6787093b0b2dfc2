#pragma once
#include "base/report.h"
#include "phases/reconfigure/plan/change.h"
#include "ports/ports.h"

namespace kcluster {

/// What is left to do elsewhere once this node has its new address. Other nodes only have to follow
/// if they know no other way to the cluster.
Result steps_after_move(const NodeChange& change, const Ports& ports);

}  // namespace kcluster
