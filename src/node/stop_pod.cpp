#include "node/stop_pod.h"

#include <future>

#include "base/attempt.h"

namespace kcluster {

void stop_pod(const Sandbox& pod, const std::vector<Container>& containers, unsigned grace_seconds,
              Cri& cri) {
  std::vector<std::future<void>> stopping;
  for (const auto& container : containers)
    if (container.pod_id == pod.id && container.state == Container::State::running)
      stopping.push_back(std::async(std::launch::async, [&cri, &container, grace_seconds] {
        // one that cannot be stopped is for the removal to tell
        attempt([&] { cri.stop(container.id, grace_seconds); });
      }));
  for (auto& each : stopping) each.wait();
  for (auto& each : stopping) each.get();
  cri.remove_pod(pod.id);
}

}  // namespace kcluster
