#include "agent/pods.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/parallel.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/paths.h"
#include "node/stop_pod.h"
#include "observe/node.h"

namespace kcluster {
namespace {

bool kubelet_has_logins(const Files& files) {
  const Path places[] = {Path(paths::kubelet) / "config.json", "/root/.docker/config.json",
                         "/.docker/config.json"};
  return !kubelet_flag(files, "--image-credential-provider-config").path.empty() ||
         std::ranges::any_of(places,
                             [&](const Path& each) { return files.look(each).has_value(); });
}

}  // namespace

agent::PullResult pull_for_pod(const agent::PullRequest& request, Ports& ports) {
  const auto runtime = ports.cri(kubelet_socket(ports.files));
  auto logins = request.logins;
  if (logins.empty()) logins.emplace_back();
  agent::PullResult result{"", kubelet_has_logins(ports.files)};
  for (const auto& login : logins) {
    result.error = attempt([&] { runtime->pull_as(request.image, login); }).why;
    if (result.error.empty()) break;
  }
  return result;
}

void stop_kubelet_and_pods(const agent::StopPodsRequest& request, Ports& ports) {
  const auto runtime = ports.cri(kubelet_socket(ports.files));
  ports.system.unit("kubelet.service", UnitAction::stop);
  const auto containers = runtime->containers();
  auto pods = runtime->pods();
  std::erase_if(pods, [&](const Sandbox& pod) { return !request.grace_periods.contains(pod.uid); });
  in_parallel(pods.size(), pods.size(), [&](std::size_t at) {
    // Its containers have ended even if the network's plugin cannot remove the pod.
    attempt(
        [&] { stop_pod(pods[at], containers, request.grace_periods.at(pods[at].uid), *runtime); });
  });
}

}  // namespace kcluster
