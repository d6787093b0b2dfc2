#pragma once
#include <vector>

#include "diagnosis/check_evidence.h"

namespace kcluster {

/// The cause of each failure, once, with its remedy. A finding's place is the node on which the
/// remedy has to run; "" means any control plane. What only follows from another cause is left out.
std::vector<Finding> explain_check(const CheckEvidence& seen);

}  // namespace kcluster
