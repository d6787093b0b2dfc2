#pragma once
#include <vector>

#include "cri/cri.h"

namespace kcluster {

/// Stops the pod's running containers side by side, each killed after its grace, then removes the
/// pod. `containers` may hold other pods' as well. The runtime alone would not do: CRI-O gives
/// containers all the time that the pod's own stop has, two minutes.
void stop_pod(const Sandbox& pod, const std::vector<Container>& containers, unsigned grace_seconds,
              Cri& cri);

}  // namespace kcluster
