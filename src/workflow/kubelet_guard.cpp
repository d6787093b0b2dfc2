#include "workflow/kubelet_guard.h"

#include "base/error.h"
#include "observe/services.h"

namespace kcluster {

void require_restartable_kubelet(const Files& files, const System& system, Time now) {
  const auto seen = observe_services(files, system, now);
  if (!restart_would_lose_kubelet(seen)) return;
  const auto obstacle = restart_obstacles(seen, RestartOf::kubelet).front();
  throw Error("this command has to restart the kubelet, but " + obstacle.what,
              "first: " + obstacle.remedy, Exit::preflight);
}

}  // namespace kcluster
