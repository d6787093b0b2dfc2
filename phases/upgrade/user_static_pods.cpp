#include "phases/upgrade/user_static_pods.h"

#include <fmt/format.h>

#include <set>

#include "base/error.h"
#include "base/json_in.h"
#include "kubernetes/paths.h"
#include "observe/static_pods.h"

namespace kcluster {
namespace {

/// A new kubelet takes some seconds to stop the containers of a pod that it does not accept.
constexpr Millis kOrphansStopped = Seconds(15);
constexpr Millis kStaticPodsLimit = std::chrono::minutes(2);

Path static_pods_note() { return Path(paths::upgrade) / "static-pods.json"; }

std::set<std::string> noted_static_pods(const Files& files) {
  const auto note = parse_json(files.read(static_pods_note()).value_or(""));
  std::set<std::string> names;
  for (const auto& each : list_in(note, "/pods")) names.insert(string_in(each, ""));
  return names;
}

std::set<std::string> names_of_running(const std::vector<StaticPodFile>& pods,
                                       const ReadPorts& ports) {
  std::set<std::string> names;
  for (const auto& each : running_static_pods(pods, ports.files, *ports.runtime()))
    names.insert(each.name());
  return names;
}

}  // namespace

void note_user_static_pods(const ReadPorts& ports, Files& files) {
  auto pods = static_pod_files(files);
  std::erase_if(pods, [](const StaticPodFile& each) { return each.is_control_plane(); });
  if (pods.empty()) return;
  auto names = names_of_running(pods, ports);
  names.merge(noted_static_pods(files));
  files.write(static_pods_note(), Json{{"pods", names}}.dump(2) + "\n", {0600});
}

void await_user_static_pods(const ReadPorts& ports, Files& files) {
  if (!files.look(static_pods_note())) return;
  const auto noted = noted_static_pods(files);
  auto pods = static_pod_files(files);
  std::erase_if(pods, [&](const StaticPodFile& each) { return !noted.contains(each.name()); });
  const auto settled = ports.clock.now() + kOrphansStopped;
  const auto missing = [&]() -> std::optional<std::string> {
    const auto running = names_of_running(pods, ports);
    for (const auto& each : pods)
      if (!running.contains(each.name()))
        throw Silence(
            fmt::format("{} ran before the kubelet's restart, and does not run now", each.name()),
            fmt::format("see why: `journalctl -u kubelet | grep {}`; correct or remove "
                        "{}, then run the same command again",
                        string_in(each.pod, "/metadata/name"), each.path));
    if (ports.clock.now() >= settled) return std::nullopt;
    return "the new kubelet may still stop them";
  };
  if (!pods.empty()) ports.clock.await("the node's static pods", kStaticPodsLimit, missing);
  files.remove(static_pods_note());
}

}  // namespace kcluster
