#pragma once
#include <span>
#include <string>
#include <vector>

#include "diagnosis/evidence.h"

namespace kcluster {

/// These components and the static pods that they need: the API server needs etcd, and the
/// controller manager and the scheduler need both. The kubelet needs none.
std::vector<std::string> with_dependencies(std::span<const std::string> components);

/// Leaves out the containers of all other pods, and what the kubelet logs about those pods.
Evidence relevant_evidence(Evidence evidence, std::span<const std::string> components);

}  // namespace kcluster
