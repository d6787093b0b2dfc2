#include <algorithm>

#include "base/timed_out.h"
#include "config/machines.h"
#include "cri/runtime_facts.h"
#include "diagnosis/causes.h"
#include "observe/examine_parts.h"
#include "observe/node.h"

namespace kcluster {
namespace {

constexpr std::int64_t kSecond = 1'000'000'000;
// The kubelet's back-off goes up to five minutes, a probe kills after two or so.
constexpr std::int64_t kJustStarted = 90 * kSecond, kShortLife = 600 * kSecond;
// Commands that end a component to have it start again (certs renew, a restore) are not typed as
// often as that one after the other.
constexpr unsigned kOften = 5;

/// etcd exits with 0 when its member was removed, and is started again all the same.
bool was_removed(const ContainerEvidence& ended) {
  const auto rows = known_causes();
  return std::any_of(rows.begin(), rows.end(), [&](const CauseRow& row) {
    return row.name == "etcd-removed" && recognise(row, {{ended}, {}, true, ""});
  });
}

/// It runs at this moment only between two crashes.
bool loops(const Container& newest, const Container& before, std::int64_t now) {
  return newest.state == Container::State::running && newest.attempt >= 2 &&
         now - newest.started < kJustStarted && before.state == Container::State::exited &&
         before.finished - before.started < kShortLife;
}

/// The last crash of each that runs at this moment only between two.
std::vector<ContainerEvidence> crashes_of(const std::vector<Container>& all, std::int64_t now,
                                          const Files& files, const Evidence& told) {
  std::vector<ContainerEvidence> crashes;
  for (const auto& [newest, log] : told.containers) {
    const Container* before = nullptr;
    for (const auto& other : all) {
      const bool older = other.name == newest.name && other.id != newest.id &&
                         other.pod_namespace == newest.pod_namespace;
      if (older && (!before || other.created > before->created)) before = &other;
    }
    if (!before || !loops(newest, *before, now)) continue;
    const ContainerEvidence ended{*before, log_of(*before, files)};
    if (before->exit_code != 0 || was_removed(ended)) crashes.push_back(ended);
  }
  return crashes;
}

void look_at_unit(const System& system, Examination::Runtime& runtime) {
  constexpr unsigned kLines = 20;
  const auto unit = runtime_unit(runtime.socket);
  attempt([&] {
    runtime.since = system.running_since(unit);
    if (runtime.since) return;
    runtime.was_stopped = was_stopped(unit, system);
    runtime.journal = system.journal(unit, kLines);
  });
}

}  // namespace

void tell_crashes(const std::vector<ContainerEvidence>& crashes, Examination& seen) {
  for (const auto& crash : crashes) {
    const auto* component = seen.component(crash.container.name);
    if (component && component->well() && crash.container.attempt < kOften) continue;
    for (auto& each : seen.told.containers)
      if (each.container.name == crash.container.name) each = crash;
  }
}

RuntimeSide examine_runtime(const ReadPorts& ports) {
  RuntimeSide side;
  const auto socket = attempt([&] { return kubelet_socket(ports.files); });
  side.runtime.socket = socket ? *socket : "";
  // A typo in the file that names the socket must not hide the runtime.
  if (!socket)
    attempt([&] {
      if (const auto found = cri_sockets(ports.files); !found.empty())
        side.runtime.socket = found[0];
    });
  look_at_unit(ports.system, side.runtime);
  if (side.runtime.socket.empty()) {
    side.told = gather({{}, "no socket was found"}, ports.system, ports.files);
    return side;
  }
  const auto cri = ports.cri(side.runtime.socket);
  const auto state = attempt_in_time([&] { return cri->state(); });
  if (!state) {
    if (state.late)
      side.late.push_back({side.runtime.socket, state.why});
    else
      side.runtime.silence = state.why;
    side.told = gather({{}, state.why}, ports.system, ports.files);
    side.unseen.push_back("containers: " + state.why);
    return side;
  }
  side.runtime.network_ready = state->network_ready;
  side.runtime.reason = state->reason;
  side.runtime.cgroup_driver = state->cgroup_driver;
  if (const auto settings = attempt([&] { return settings_of(*cri); }))
    side.runtime.plugin_directories = settings->cni_plugin_directories;
  const auto all = attempt([&] { return cri->containers(); });
  side.told = gather(all, ports.system, ports.files);
  if (all)
    side.crashes = crashes_of(
        *all,
        std::chrono::duration_cast<std::chrono::nanoseconds>(ports.clock.now().time_since_epoch())
            .count(),
        ports.files, side.told);
  return side;
}

}  // namespace kcluster
