#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/timed_out.h"
#include "diagnosis/component_proof.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/pod_networks.h"
#include "observe/examine_parts.h"
#include "plan/pods/static_pod.h"
#include "status/components.h"

namespace kcluster {
namespace {

bool has_any_of(const std::string& line, std::initializer_list<const char*> words) {
  return std::ranges::any_of(words, [&](const char* word) { return line.find(word) != line.npos; });
}

std::string journal_time(Time time) {
  const auto milliseconds = std::chrono::ceil<Millis>(time.time_since_epoch()).count();
  return fmt::format("@{}.{:03}", milliseconds / 1000, milliseconds % 1000);
}

/// Without an API server the kubelet logs ten lines a second, which bury the one that matters.
std::vector<std::string> kubelet_lines_since(Time since, const System& system) {
  return read_journal({"--unit=kubelet", "--since=" + journal_time(since)}, system);
}

/// What the kubelet logs only once, as soon as it has read a manifest, is among these.
std::vector<std::string> first_kubelet_lines(Time since, const System& system) {
  return read_journal({"--unit=kubelet", "--since=" + journal_time(since),
                       "--until=" + journal_time(since + kManifestPickup)},
                      system);
}

/// What the kubelet logs about every static pod while it has no API server.
bool is_api_noise(const std::string& line) {
  return has_any_of(line, {"mirror pod", "status for pod", "write event"});
}

std::string last_error_about(const Examination::Manifest& manifest,
                             const std::vector<std::string>& lines) {
  const auto is_telling = [&](const std::string& line) {
    return (line.find("kube-system/" + manifest.component + "-") != line.npos ||
            line.find(manifest.path) != line.npos) &&
           (line.starts_with('E') || has_any_of(line, {"denied", "to admit"})) &&
           !is_api_noise(line) && !has_any_of(line, {"CrashLoopBackOff"});
  };
  const auto last = std::find_if(lines.rbegin(), lines.rend(), is_telling);
  return last == lines.rend() ? "" : *last;
}

std::string admission_error(const Examination::Manifest& manifest, std::vector<std::string> lines) {
  std::erase_if(lines, [](auto& line) {
    return !has_any_of(line, {"admission denied", "to admit"});
  });
  return last_error_about(manifest, lines);
}

std::string why_not_started(const Examination::Manifest& manifest, Time read_at,
                            const System& system) {
  auto error = last_error_about(manifest, kubelet_lines_since(read_at, system));
  return error.empty() ? admission_error(manifest, first_kubelet_lines(read_at, system)) : error;
}

unsigned probe_port(const Json& port, const Json& container) {
  if (port.is_number_integer()) return port.get<unsigned>();
  for (const auto& each : list_in(container, "/ports"))
    if (value_in(each, "/name") == port && value_in(each, "/containerPort").is_number_integer())
      return each["containerPort"];
  return 0;
}

/// Sends the probe as the kubelet does. A 5xx or a slow answer says that the component is
/// unhealthy, and not that its probe is wrong.
std::string fault_of_probe(const char* name, const Json& container, const ReadPorts& ports) {
  constexpr int kBadRequest = 400, kServerError = 500;
  const auto& probe = value_in(container, fmt::format("/{}/httpGet", name));
  const auto host = string_in(probe, "/host"), path = string_in(probe, "/path");
  if (host.empty()) return "";
  const auto port = probe_port(value_in(probe, "/port"), container);
  if (port == 0)
    return fmt::format("its {} has the unknown port {}", name, value_in(probe, "/port").dump());
  Endpoint peer;
  peer.url =
      (string_in(probe, "/scheme") == "HTTPS" ? "https://" : "http://") + host_port(host, port);
  peer.verify = Endpoint::Verify::no;
  peer.timeout = std::min<Millis>(ports.patience, Seconds(2));
  const auto answer = attempt_in_time([&] { return ports.http(peer)->get(path); });
  if (answer.late || (answer && (answer->status < kBadRequest || answer->status >= kServerError)))
    return "";
  return fmt::format("its {} of {}{} fails: {}", name, peer.url, path,
                     answer ? fmt::format("it answers {}", answer->status) : answer.why);
}

std::string fault_of_probes(const Examination::Manifest& manifest, const ReadPorts& ports) {
  const auto pod = attempt([&] { return read_static_pod(ports.files, manifest.path); });
  const auto root = pod.value.value_or(Json());
  for (const auto& container : list_in(root, "/spec/containers"))
    for (const auto* name : {"startupProbe", "livenessProbe", "readinessProbe"})
      if (string_in(container, "/name") == manifest.component)
        if (auto fault = fault_of_probe(name, container, ports); !fault.empty()) return fault;
  return "";
}

bool responds(const std::string& component, const Examination& seen) {
  if (const auto* own = seen.component(component)) return own->well() || own->refuses_anonymous;
  return seen.etcd.health && std::ranges::any_of(seen.etcd.health->members, [&](const auto& each) {
           return each.member.name == seen.etcd.own_name && each.status;
         });
}

/// A component may have stopped between its own answer and the probe, and may be back by now.
void confirm_probe_faults(const ReadPorts& ports, Examination& seen) {
  if (std::ranges::all_of(seen.manifests, [](auto& each) { return each.probe_fault.empty(); }))
    return;
  for (const auto& now : own_components({ports}, seen.node))
    for (auto& manifest : seen.manifests)
      if (manifest.component == now.name && !manifest.probe_fault.empty())
        manifest.probe_fault =
            now.well || now.refuses_anonymous ? fault_of_probes(manifest, ports) : "";
}

Time modified_at(const Path& path, const Files& files) {
  const auto stat = attempt([&] { return files.look(path); }).value.value_or(std::nullopt);
  return stat ? stat->modified : Time();
}

/// Its ctime, because `mv` and `cp -p` of an older copy keep that copy's mtime. Throws if it cannot
/// be read.
Time last_change(const std::string& path, const System& system) {
  auto milliseconds = system.ask({"stat", "--format=%.3Z", path}).out;
  std::erase_if(milliseconds, [](char c) { return c < '0' || c > '9'; });
  if (milliseconds.empty()) throw Error("cannot stat " + path);
  return Time(Millis(std::stoll(milliseconds)));
}

bool has_ready_pod_since(Time since, const std::string& component, const Cri& cri) {
  return std::ranges::any_of(cri.pods(), [&](const Sandbox& pod) {
    return pod.ready && pod.name.starts_with(component + "-") &&
           std::chrono::nanoseconds(pod.created) > since.time_since_epoch();
  });
}

/// Whether a line shows that the kubelet rejects the manifest, or tries to run its pod and fails.
/// A timeout on volumes alone shows neither: a pod that is being replaced runs into one, too.
bool is_start_failure(const std::string& line, const Examination::Manifest& manifest) {
  if (line.find(manifest.path) != line.npos) return line.starts_with('E');
  return line.find(manifest.component + "-") != line.npos &&
         has_any_of(line, {"Error syncing pod", "MountVolume.SetUp failed"}) &&
         !is_api_noise(line) && !has_any_of(line, {"unmounted volumes="});
}

/// The kubelet prepares a new pod's volumes at once. A `touch` or a comment makes no new pod.
bool has_read_new_pod(const std::string& component, const std::vector<std::string>& lines) {
  return std::ranges::any_of(lines, [&](const std::string& line) {
    return has_any_of(line, {"VerifyControllerAttachedVolume started"}) &&
           line.find("kube-system/" + component + "-") != line.npos;
  });
}

/// A kubelet removes no pod until it has listed its pods from the API server once, and it starts a
/// static pod only after its predecessor is gone. For etcd and the API server, that is a deadlock.
/// The kubelet does not log that list, so the signs are that it has not even seen its Node, or that
/// it does not try to start the new pod although the old one has stopped.
bool is_unapplied(const Examination::Manifest& manifest, const Examination& seen,
                  const ReadPorts& ports) {
  constexpr Seconds kLastOldError{2};
  const auto& component = manifest.component;
  if (!is_needed_for_api(component) || responds(component, seen) || !manifest.fault.empty() ||
      !seen.kubelet_well() || !seen.kubelet.since)
    return false;
  const auto changed = last_change(manifest.path, ports.system);
  if (changed < *seen.kubelet.since || seen.now - changed <= kManifestPickup ||
      has_ready_pod_since(changed, component, *ports.cri(seen.runtime.socket)))
    return false;
  const auto first_lines = first_kubelet_lines(changed, ports.system);
  if (!admission_error(manifest, first_lines).empty()) return false;
  const auto lines = kubelet_lines_since(changed + kLastOldError, ports.system);
  const auto fails = [&](const std::string& line) { return is_start_failure(line, manifest); };
  const auto lacks_node = [](const std::string& line) {
    return has_any_of(line, {"failed to get node info: node"});
  };
  return std::ranges::none_of(lines, fails) &&
         (std::ranges::any_of(lines, lacks_node) ||
          (!is_running(seen, component) && has_read_new_pod(component, first_lines)));
}

/// A single failure may be that of a pod which was deleted meanwhile.
std::string repeated_sandbox_error(const Examination& seen, const ReadPorts& ports) {
  constexpr std::ptrdiff_t kRepeated = 3;
  constexpr std::chrono::minutes kRecent{5};
  const auto is_failure = [](const std::string& line) {
    return line.find("\"CreatePodSandbox for pod failed\"") != line.npos &&
           line.find("RuntimeHandler") == line.npos && line.find("no runtime for") == line.npos;
  };
  if (std::ranges::none_of(seen.told.kubelet, is_failure)) return "";
  const auto since =
      std::max({seen.now - kRecent, seen.cni.last_pod_start, seen.kubelet.since.value_or(Time()),
                seen.runtime.since.value_or(Time()), modified_at(cni::directory, ports.files)});
  auto lines = kubelet_lines_since(since, ports.system);
  std::erase_if(lines, std::not_fn(is_failure));
  return std::ssize(lines) < kRepeated ? "" : lines.back();
}

}  // namespace

std::vector<std::string> read_journal(const std::vector<std::string>& filters,
                                      const System& system) {
  // Without --reverse, the journalctl of Debian 12 returns the first lines after --since.
  std::vector<std::string> argv{"journalctl", "--output=cat", "--reverse", "--lines=2000"};
  argv.insert(argv.end(), filters.begin(), filters.end());
  const auto journal = attempt([&] { return system.ask(argv); });
  if (!journal || journal->exit != 0) return {};
  auto lines = split(journal->out, '\n');
  std::erase(lines, "");
  std::ranges::reverse(lines);
  return lines;
}

Time last_pod_start(const Files& files) {
  const auto names = attempt([&] { return files.list(cni::results); }).value.value_or(std::nullopt);
  Time newest;
  for (const auto& name : names.value_or(std::vector<std::string>{}))
    if (!name.starts_with("cni-loopback"))
      newest = std::max(newest, modified_at(Path(cni::results) / name, files));
  return newest;
}

bool was_stopped(const std::string& unit, const System& system) {
  const auto shown = attempt([&] {
    return system.ask({"systemctl", "show", "--property=ActiveState,LoadState,Result", unit}).out;
  });
  const auto lines = split(shown.value.value_or(""), '\n');
  return std::ranges::count(lines, "ActiveState=inactive") > 0 &&
         std::ranges::count(lines, "LoadState=loaded") > 0 &&
         std::ranges::count(lines, "Result=success") > 0;
}

void examine_starts(const ReadPorts& ports, Examination& seen) {
  for (auto& manifest : seen.manifests) {
    if (!manifest.there) continue;
    manifest.modified = modified_at(manifest.path, ports.files);
    const auto* found = seen.told.find(manifest.component);
    const bool runs = is_running(seen, manifest.component);
    // A container that is older than its manifest is about to be replaced.
    if (runs && responds(manifest.component, seen) &&
        std::chrono::nanoseconds(found->container.created) >= manifest.modified.time_since_epoch())
      manifest.probe_fault = fault_of_probes(manifest, ports);
    if (!runs && seen.kubelet.since)
      manifest.kubelet_says =
          why_not_started(manifest, std::max(manifest.modified, *seen.kubelet.since), ports.system);
    manifest.is_unapplied =
        attempt([&] { return is_unapplied(manifest, seen, ports); }).value.value_or(false);
  }
  confirm_probe_faults(ports, seen);
  seen.sandbox_error = repeated_sandbox_error(seen, ports);
}

}  // namespace kcluster
