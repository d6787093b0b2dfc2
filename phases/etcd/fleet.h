#pragma once
#include <string>

#include "machines/executor/executor.h"

namespace kcluster {

/// `etcd defrag -f` on the leader, which defragments all members in turn. Returns how that command
/// has ended; its failure is also left in the fleet.
Ending defragment_through_leader(const std::string& output_format, Executor& executor,
                                 Members& members);

}  // namespace kcluster
