#include "phases/repair/restart_readers.h"

#include <algorithm>

#include "base/attempt.h"
#include "config/machines.h"
#include "kubernetes/names.h"
#include "observe/node.h"
#include "observe/tracked_files.h"
#include "phases/reconfigure/file_readers.h"
#include "phases/repair/missing_objects.h"

namespace kcluster {
namespace {

/// A runtime that is down has no socket that would show which one it is.
std::string socket_of_runtime(const std::vector<Reversion>& reversions, const Files& files) {
  if (auto socket = kubelet_socket(files); !socket.empty()) return socket;
  const bool is_crio = std::ranges::any_of(reversions, [](const Reversion& each) {
    return each.file.path.find("/crio") != std::string::npos;
  });
  return is_crio ? "unix:///var/run/crio/crio.sock" : "unix:///var/run/containerd/containerd.sock";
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
  const auto current = gather(containers, ports.system, ports.files);
  return std::ranges::any_of(seen.manifests, [&](const Examination::Manifest& each) {
    const auto* own = current.find(each.component);
    return !stopped.contains(each.component) && own &&
           std::chrono::nanoseconds(own->container.created) < each.modified.time_since_epoch() &&
           seen.now - each.modified < std::chrono::minutes(2);
  });
}

/// The kubelet asks the runtime for its driver only when it starts, and runs no pod with another.
bool has_new_cgroup_driver(const Examination& seen, const Cri& runtime) {
  const auto state = attempt([&] { return runtime.state(); });
  return state && !seen.runtime.cgroup_driver.empty() &&
         state->cgroup_driver != seen.runtime.cgroup_driver;
}

}  // namespace

void restart_static_pods(const std::set<std::string>& components, Ports& ports) {
  constexpr unsigned kGraceSeconds = 2;  // whatever is restarted here serves nobody
  const auto runtime = ports.cri(kubelet_socket(ports.files));
  for (const auto& each : runtime->containers())
    if (components.contains(each.name) && each.pod_namespace == names::kube_system &&
        each.state == Container::State::running)
      runtime->stop(each.id, kGraceSeconds);
}

void restart_readers(const std::vector<Reversion>& reversions, const Examination& seen,
                     Millis timeout, Ports& ports) {
  std::set<std::string> on_node, pods, addons;
  for (const auto& [file, text] : reversions) {
    if (file.is_object() && !file.path.starts_with("service/")) addons.insert(file.reader);
    if (!file.is_object() && file.reader != readers::kubectl) on_node.insert(file.reader);
    if (seen.manifest(file.reader)) pods.insert(file.reader);
  }
  bool is_driver_changed = false;
  if (on_node.contains(readers::runtime) || on_node.contains(readers::network)) {
    const auto socket = socket_of_runtime(reversions, ports.files);
    ports.system.run({"systemctl", "reset-failed", runtime_unit(socket)});
    restart_runtime(socket, ports);
    await_runtime(socket, ports);
    is_driver_changed = has_new_cgroup_driver(seen, *ports.cri(socket));
  }
  // An API server that outlives its etcd needs minutes to recover. So does one that a kubelet with
  // the wrong driver was stopping, because a restarted runtime forgets to kill it.
  if (pods.contains("etcd") || is_driver_changed) pods.insert("kube-apiserver");
  if (!pods.empty()) attempt([&] { restart_static_pods(pods, ports); });
  // Its restart also ends the back-off, of up to five minutes, of all that has crashed meanwhile.
  if (on_node.contains(readers::kubelet) ||
      (!on_node.empty() && can_restart_kubelet(seen, ports) &&
       (is_driver_changed || !is_replacing_pod(seen, pods, ports)))) {
    ports.system.unit("kubelet", UnitAction::refresh);
    ports.system.unit("kubelet", UnitAction::restart);
  }
  for (const auto& addon : addons) restart_addon(addon, timeout, ports);
}

}  // namespace kcluster
