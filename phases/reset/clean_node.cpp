#include "phases/reset/clean_node.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <set>

#include "base/attempt.h"
#include "kubernetes/paths.h"
#include "phases/encryption/keys.h"
#include "phases/network/bridge.h"
#include "phases/network/virtual_ip.h"
#include "phases/reset/clearing.h"
#include "phases/stop_pod.h"
#include "phases/timer_unit.h"
#include "plan/machines/recovery.h"

namespace kcluster {
namespace {

constexpr const char* kUnit = "kubelet.service";
constexpr const char* kOfKubelet = "io.kubernetes.pod.uid";  // a label on every pod of a kubelet
constexpr std::size_t kAtOnce = 16;
constexpr int kRounds = 3;      // a kubelet that no unit runs would go on creating pods
constexpr unsigned kGrace = 2;  // seconds: an API server without its etcd never ends by itself

void warn(const Tell& sink, const std::string& subject, const std::string& what) {
  tell(sink, {Event::Kind::warning, subject, what});
}

using Containers = std::vector<Container>;

std::string title(const Sandbox& pod) { return pod.namespace_ + "/" + pod.name; }

/// "" when it is gone.
std::string remove_pod(const Sandbox& pod, const Containers& containers, Cri& cri) {
  const auto removed = attempt([&] {
    stop_pod(pod, containers, kGrace, cri);
    return true;
  });
  return removed ? "" : removed.why;
}

void remove_some(std::span<const Sandbox> pods, const Containers& containers, Cri& cri,
                 const Tell& sink) {
  std::vector<std::future<std::string>> running;
  for (const auto& pod : pods)
    running.push_back(
        std::async(std::launch::async, [&] { return remove_pod(pod, containers, cri); }));
  for (std::size_t i = 0; i < pods.size(); ++i) {
    const auto why = running[i].get();
    if (why.empty())
      tell(sink, {Event::Kind::did, title(pods[i]), "removed the pod"});
    else
      warn(sink, title(pods[i]), "the pod cannot be removed: " + why);
  }
}

/// Whether the runtime listed any pod of a kubelet that had not been `tried` yet.
bool remove_new_pods(Cri& cri, std::set<std::string>& tried, const Tell& sink) {
  auto pods = cri.pods();
  std::erase_if(pods, [&](const Sandbox& pod) {
    return !pod.labels.contains(kOfKubelet) || tried.contains(pod.id);
  });
  if (pods.empty()) return false;
  for (const auto& pod : pods) tried.insert(pod.id);
  // without them the pods are removed all the same
  const auto containers = attempt([&] { return cri.containers(); }).value.value_or(Containers{});
  const std::span<const Sandbox> all(pods);
  for (std::size_t from = 0; from < all.size(); from += kAtOnce)
    remove_some(all.subspan(from, std::min(kAtOnce, all.size() - from)), containers, cri, sink);
  return true;
}

UnmountFlags flags_of(const std::vector<std::string>& names) {
  const auto given = [&](const char* name) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  return {given("MNT_FORCE"), given("MNT_DETACH"), given("MNT_EXPIRE")};
}

void unmount(const Path& point, UnmountFlags flags, System& system, const Tell& sink) {
  const auto done = attempt([&] {
    system.unmount(point.string(), flags);
    return true;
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

void remove_pods(const std::function<std::shared_ptr<Cri>()>& open, const Tell& sink) {
  const auto answered = attempt([&] {
    const auto cri = open();
    // The runtime may still be creating a pod that the kubelet asked for before it stopped.
    std::set<std::string> tried;
    for (int round = 0; round < kRounds; ++round)
      if (!remove_new_pods(*cri, tried, sink)) break;
    return true;
  });
  if (!answered) warn(sink, "pods", "they cannot be stopped: " + answered.why);
}

void leave_bridge(Files& files, System& system, const Tell& sink) {
  const auto done = attempt([&] {
    remove_bridge(files, system, sink);
    return true;
  });
  if (!done) warn(sink, "pod network", "not everything can be removed: " + done.why);
}

void leave_timers(Files& files, System& system, const Tell& sink) {
  const auto done = attempt([&] {
    leave_virtual_ip(files, system);
    remove_timers(files, system);
    return true;
  });
  if (!done) warn(sink, "timers", "they cannot be removed: " + done.why);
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
