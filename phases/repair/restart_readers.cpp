#include "phases/repair/restart_readers.h"

#include <algorithm>

#include "base/attempt.h"
#include "config/machines.h"
#include "observe/node.h"
#include "observe/tracked_files.h"
#include "phases/reconfigure/file_readers.h"
#include "phases/repair/missing_objects.h"

namespace kcluster {
namespace {

/// The revert may have corrected the kubelet's socket, so the plan cannot hold it.
std::string socket_after_revert(const std::string& runtime, const Files& files) {
  const auto socket = attempt([&] { return kubelet_socket(files); }).value.value_or("");
  return socket.empty() ? socket_of_runtime(runtime) : socket;
}

/// Whether it would start again with the files that it runs with now. systemd may have started it
/// since the examination, and it then has the cgroup driver of the runtime before the revert.
bool can_restart_kubelet(const Examination& seen, const Ports& ports) {
  const auto since = ports.system.running_since("kubelet");
  return since && !restart_would_lose_kubelet(seen.services) &&
         std::ranges::none_of(seen.changed,
                              [](const ChangedFile& each) {
                                return each.reader == readers::kubelet && !each.present;
                              }) &&
         std::ranges::none_of(tracked_files(ports.files), [&](const auto& each) {
           return each.second.reader == readers::kubelet && !is_tracked_kubeconfig(each.first) &&
                  each.second.modified > *since + Seconds(1);
         });
}

/// Without an API server, a new kubelet never stops the pod that an edited manifest replaces.
/// It asks the runtime again, because `seen` has the last crash of a pod that keeps restarting.
bool is_replacing_pod(const Examination& seen, const std::set<std::string>& stopped,
                      const Ports& ports) {
  const auto containers =
      attempt([&] { return ports.cri(kubelet_socket(ports.files))->containers(); });
  const auto newest = newest_system_containers(containers.value.value_or(std::vector<Container>()));
  return std::ranges::any_of(seen.manifests, [&](const Examination::Manifest& each) {
    const auto own = std::ranges::find(newest, each.component, &Container::name);
    return !stopped.contains(each.component) && own != newest.end() &&
           std::chrono::nanoseconds(own->created) < each.modified.time_since_epoch() &&
           seen.now - each.modified < std::chrono::minutes(2);
  });
}

/// The kubelet asks the runtime for its driver only when it starts, and runs no pod with another.
bool has_new_cgroup_driver(const std::string& socket, const Examination& seen, const Ports& ports) {
  const auto driver = runtime_cgroup_driver(ports.cri, socket);
  return !driver.empty() && !seen.runtime.cgroup_driver.empty() &&
         driver != seen.runtime.cgroup_driver;
}

}  // namespace

std::set<std::string> serving_pods(const Restarts& restarts, const RestartAccess& access,
                                   const Ports& ports) {
  auto pods = restarts.static_pods;
  if (restarts.may_restart_api_server) pods.insert("kube-apiserver");
  std::erase_if(pods, [&](const std::string& each) { return !is_serving(each, access, ports); });
  return pods;
}

void restart_readers(const Restarts& restarts, const Examination& seen,
                     const std::set<std::string>& serving, Millis timeout,
                     const RestartAccess& access, Ports& ports) {
  bool is_driver_changed = false;
  if (!restarts.runtime.empty()) {
    const auto socket = socket_after_revert(restarts.runtime, ports.files);
    ports.system.run({"systemctl", "reset-failed", runtime_unit(socket)});
    restart_runtime(socket, ports);
    await_runtime(socket, ports);
    is_driver_changed = has_new_cgroup_driver(socket, seen, ports);
  }
  auto pods = restarts.static_pods;
  // A kubelet with the wrong driver may have been stopping it, and a restarted runtime forgets to
  // kill it. It then hangs for minutes.
  if (is_driver_changed && restarts.may_restart_api_server) pods.insert("kube-apiserver");
  const auto restart_kubelet = [&] {
    if (restarts.kubelet == Restarts::Kubelet::yes ||
        (restarts.kubelet == Restarts::Kubelet::if_safe && can_restart_kubelet(seen, ports) &&
         (is_driver_changed || !is_replacing_pod(seen, pods, ports)))) {
      ports.system.unit("kubelet", UnitAction::refresh);
      ports.system.unit("kubelet", UnitAction::restart);
    }
  };
  // The quorum was checked before the files were written, and the kubelet acts on them anyway.
  RestartRequest request{.cri_socket = socket_after_revert(restarts.runtime, ports.files),
                         .quorum_loss = QuorumLoss::allowed,
                         .limit = timeout,
                         .meanwhile = restart_kubelet};
  // Containers may outlive their runtime, which then cannot stop or start any.
  const bool has_runtime =
      attempt([&] { ports.cri(request.cri_socket)->containers(); }).why.empty();
  for (const auto& pod : pods)
    request.components.push_back({pod, ports.clock.now(), !has_runtime || !serving.contains(pod)});
  restart_components(request, access, ports);
  for (const auto& addon : restarts.addons) restart_addon(addon, timeout, ports);
}

}  // namespace kcluster
