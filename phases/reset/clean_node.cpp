#include "phases/reset/clean_node.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <set>

#include "base/attempt.h"
#include "base/parallel.h"
#include "base/text.h"
#include "kubernetes/paths.h"
#include "kubernetes/pod_networks.h"
#include "node/endpoint/api_balancer.h"
#include "node/endpoint/virtual_ip.h"
#include "node/static_pods.h"
#include "node/stop_pod.h"
#include "node/timer_unit.h"
#include "phases/encryption/keys.h"
#include "phases/network/bridge.h"
#include "phases/reset/clearing.h"
#include "plan/machines/recovery.h"
#include "status/leftovers.h"

namespace kcluster {
namespace {

constexpr const char* kUnit = "kubelet.service";
constexpr const char* kOfKubelet = "io.kubernetes.pod.uid";  // a label on every pod of a kubelet
constexpr std::size_t kAtOnce = 16;
constexpr int kRounds = 3;      // a kubelet that no unit runs would go on creating pods
constexpr unsigned kGrace = 2;  // seconds

void warn(const Tell& sink, const std::string& subject, const std::string& what) {
  tell(sink, {Event::Kind::warning, subject, what});
}

using Containers = std::vector<Container>;

std::string title(const Sandbox& pod) { return pod.namespace_ + "/" + pod.name; }

/// "" when it is gone.
std::string remove_pod(const Sandbox& pod, const Containers& containers, unsigned grace, Cri& cri) {
  const auto removed = attempt([&] {
    stop_pod(pod, containers, grace, cri);
  });
  return removed ? "" : removed.why;
}

/// It sorts before every other name, so the runtime takes it.
Path loopback_file() { return Path(cni::directory) / "0-kcluster-reset.conflist"; }

bool network_needs_the_api(const Files& files) {
  return std::ranges::any_of(
      files.list(cni::directory).value_or(std::vector<std::string>{}), [&](const std::string& name) {
        const auto text = attempt([&] { return files.read(Path(cni::directory) / name); });
        return text && text->value_or("").find("\"kubeconfig\"") != std::string::npos;
      });
}

bool blames_the_network(const std::string& failure) {
  const auto text = lower(failure);
  return text.find("network") != std::string::npos || text.find("cni") != std::string::npos;
}

class PodRemoval {
 public:
  PodRemoval(Cri& cri, Files& files, const Clock& clock, const Tell& sink, const DeleteTask& delete_task,
             bool has_lost_etcd)
      : cri_(cri), files_(files), clock_(clock), sink_(sink), delete_task_(delete_task),
        has_lost_etcd_(has_lost_etcd) {}

  /// Whether the runtime listed any pod of a kubelet that had not been tried yet.
  bool remove_new_pods(bool bypass_network) {
    auto pods = cri_.pods();
    std::erase_if(pods, [&](const Sandbox& pod) {
      return !pod.labels.contains(kOfKubelet) || !tried_.insert(pod.id).second;
    });
    if (pods.empty()) return false;
    if (bypass_network) use_loopback();
    remove_all(pods);
    if (delete_lost_tasks(pods)) remove_all(pods);
    if (is_held_by_network(pods)) remove_without_network(pods);
    for (const auto& pod : pods) warn(sink_, title(pod), "the pod cannot be removed: " + why_[pod.id]);
    return true;
  }

 private:
  /// Whether containerd refused any of the pods for a task that it had lost track of.
  bool delete_lost_tasks(const std::vector<Sandbox>& pods) {
    constexpr std::string_view kRefusal = "cannot delete running task ";
    bool found = false;
    for (const auto& pod : pods) {
      const auto& why = why_[pod.id];
      const auto refusal = why.find(kRefusal);
      if (refusal == std::string::npos || !delete_task_) continue;
      const auto id = refusal + kRefusal.size();
      delete_task_(why.substr(id, why.find_first_not_of("0123456789abcdef", id) - id));
      found = true;
    }
    return found;
  }

  void use_loopback() {
    files_.write(loopback_file(),
                 R"({"cniVersion": "0.3.1", "name": "kcluster-reset", "plugins": [{"type": "loopback"}]})",
                 {0644});
  }

  bool is_held_by_network(const std::vector<Sandbox>& pods) {
    return std::ranges::any_of(pods, [&](const Sandbox& pod) { return blames_the_network(why_[pod.id]); });
  }

  void remove_without_network(std::vector<Sandbox>& pods) {
    constexpr Seconds kReload{10};  // until the runtime has read the file
    tell(sink_, {Event::Kind::notice, "pod network",
                 "it does not release the pods, so they are removed without it: " + why_[pods.front().id]});
    use_loopback();
    attempt([&] {
      clock_.await("the pods to be removed", kReload, [&]() -> std::optional<std::string> {
        remove_all(pods);
        return is_held_by_network(pods) ? std::optional(why_[pods.front().id]) : std::nullopt;
      });
      return true;
    });
  }

  /// Leaves those that stay.
  void remove_all(std::vector<Sandbox>& pods) {
    // without them the pods are removed all the same
    const auto containers = attempt([&] { return cri_.containers(); }).value.value_or(Containers{});
    std::vector<std::string> failures(pods.size());
    in_parallel(pods.size(), kAtOnce, [&](std::size_t i) {
      // An API server without its etcd serves nobody, and never ends by itself.
      const bool is_useless = has_lost_etcd_ && is_static_pod(pods[i], {"kube-apiserver"});
      failures[i] = remove_pod(pods[i], containers, is_useless ? 0 : kGrace, cri_);
    });
    for (std::size_t i = 0; i < pods.size(); ++i)
      if ((why_[pods[i].id] = failures[i]).empty())
        tell(sink_, {Event::Kind::did, title(pods[i]), "removed the pod"});
    std::erase_if(pods, [&](const Sandbox& pod) { return why_[pod.id].empty(); });
  }

  Cri& cri_;
  Files& files_;
  const Clock& clock_;
  const Tell& sink_;
  const DeleteTask& delete_task_;
  bool has_lost_etcd_;
  std::set<std::string> tried_;
  std::map<std::string, std::string> why_;  ///< by pod: its last failure
};

UnmountFlags flags_of(const std::vector<std::string>& names) {
  const auto given = [&](const char* name) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  return {given("MNT_FORCE"), given("MNT_DETACH"), given("MNT_EXPIRE")};
}

void unmount(const Path& point, UnmountFlags flags, System& system, const Tell& sink) {
  const auto done = attempt([&] {
    system.unmount(point.string(), flags);
  });
  if (!done) warn(sink, point.string(), done.why);
}

void clean(const ManagedFolder& folder, Files& files, const std::vector<Mounted>& mounts) {
  const Path path = files.resolved(folder.path);
  Clearing clearing(mounts, files);
  for (const auto& name : files.list(path).value_or(std::vector<std::string>{})) {
    if (!is_ours(folder, name)) continue;
    clearing.manage(path / name);
    clearing.remove(path / name);
  }
  const bool goes = folder.itself == ManagedFolder::Folder::goes;
  if (goes && files.list(path) == std::vector<std::string>{}) files.remove(path);
}

}  // namespace

void stop_kubelet(System& system, const Tell& sink) {
  if (system.unit_file_state(kUnit)) return system.unit(kUnit, UnitAction::stop);
  warn(sink, kUnit, "there is no kubelet unit: stop the kubelet yourself");
}

DeleteTask delete_task_with_ctr(const std::string& cri_socket, System& system) {
  const auto address = cri_socket.substr(cri_socket.starts_with("unix://") ? std::strlen("unix://") : 0);
  return [address, &system](const std::string& container) {
    system.run({"ctr", "--address", address, "--namespace", "k8s.io", "tasks", "delete", "--force", container});
  };
}

void remove_pods(const std::function<std::shared_ptr<Cri>()>& open, bool cluster_goes_on, Files& files,
                 const Clock& clock, const Tell& sink, const DeleteTask& delete_task,
                 bool has_lost_etcd) {
  const auto answered = attempt([&] {
    const auto cri = open();
    // The runtime may still be creating a pod that the kubelet asked for before it stopped.
    PodRemoval removal(*cri, files, clock, sink, delete_task, has_lost_etcd);
    for (int round = 0; round < kRounds; ++round)
      if (!removal.remove_new_pods(!cluster_goes_on && network_needs_the_api(files))) break;
  });
  if (files.look(loopback_file())) files.remove(loopback_file());
  if (!answered) warn(sink, "pods", "they cannot be stopped: " + answered.why);
}

void leave_bridge(Files& files, System& system, const Tell& sink) {
  const auto done = attempt([&] {
    remove_bridge(files, system, sink);
  });
  if (!done) warn(sink, "pod network", "not everything can be removed: " + done.why);
}

void leave_timers(Files& files, System& system, const Tell& sink) {
  const auto done = attempt([&] {
    leave_virtual_ip(files, system);
    leave_api_balancer(files, system);
    remove_timers(files, system);
  });
  if (!done) warn(sink, "timers", "they cannot be removed: " + done.why);
  for (const std::string comment : {kForwardingComment, kHoldComment})
    if (!remove_firewall_rules(comment, system))
      warn(sink, "firewall", "the rules with the comment " + comment + " cannot be removed; run reset again");
}

void unmount_volumes(const CleanupPlan& plan, const Files& files, System& system,
                     const Tell& sink) {
  const auto folder = files.resolved(plan.kubelet_folder).string();
  const auto mounts = system.mounts();
  for (auto mount = mounts.rbegin(); mount != mounts.rend(); ++mount)
    if (kubelet_mounts_there(mount->point.string(), folder))
      unmount(mount->point, flags_of(plan.unmount_flags), system, sink);
}

void remove_files(const CleanupPlan& plan, Files& files, const System& system) {
  // A rehearsal's keys are the original's, and must not stay on a spare machine.
  if (!is_rehearsal(files.read(kRecoveryJournal).value_or(""))) retire_encryption_file(files);
  const auto mounts = system.mounts();
  for (const auto& folder : plan.folders) clean(folder, files, mounts);
}

void note_hints(const ResetHints& hints, Files& files) {
  files.make_dir(paths::state, 0700);
  files.write(paths::reset_hints, to_text(hints), {0600});
}

}  // namespace kcluster
