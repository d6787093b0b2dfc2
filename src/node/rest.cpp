#include "node/rest.h"

#include <algorithm>
#include <future>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json.h"
#include "base/json_in.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "manifest/units.h"
#include "node/api_shutdown.h"
#include "node/endpoint/api_forwarding.h"
#include "node/endpoint/virtual_ip.h"
#include "node/leader_lease.h"
#include "node/static_pods.h"
#include "node/stop_pod.h"
#include "node/timer_unit.h"
#include "workflow/transact.h"

namespace kcluster {
namespace {

constexpr const char* kKubelet = "kubelet.service";
constexpr const char* kUnits = "kcluster-recover";
constexpr const char* kLast = "etcd";
constexpr const char* kServer = "kube-apiserver";
constexpr unsigned kLastGrace = 10;  // seconds

Path manifest(const std::string& pod) { return Path(paths::manifests) / (pod + ".yaml"); }
Path aside(const std::string& folder, const std::string& pod) {
  return Path(folder) / (pod + ".yaml");
}

// a full disk does not keep a rename from its end; where there can be none, between file systems, a
// copy is whole before the other one goes, so it is never nowhere
void carry(const Path& from, const Path& to, Files& files) {
  if (attempt([&] { files.move(from, to); })) return;
  if (const auto text = files.read(from)) files.write(to, *text, {0600});
  files.remove(from);
}

void bring_back(const std::string& folder, const std::string& pod, Files& files) {
  if (files.look(aside(folder, pod))) carry(aside(folder, pod), manifest(pod), files);
}

void stop_side_by_side(const std::vector<Sandbox>& pods, unsigned grace, Cri& cri,
                       const Tell& sink) {
  const auto containers = cri.containers();
  std::vector<std::future<void>> stopping;
  for (const auto& pod : pods)
    stopping.push_back(
        std::async(std::launch::async, [&] { stop_pod(pod, containers, grace, cri); }));
  for (auto& each : stopping) each.wait();
  for (std::size_t i = 0; i < pods.size(); ++i) {
    stopping[i].get();
    tell(sink, {Event::Kind::did, pods[i].name, "stopped the pod"});
  }
}

void stop_pods(const std::vector<std::string>& components, unsigned grace, Cri& cri,
               const Tell& sink) {
  auto pods = cri.pods();
  std::erase_if(pods, [&](const Sandbox& pod) { return !is_static_pod(pod, components); });
  stop_side_by_side(pods, grace, cri, sink);
}

/// What comes back when the command is cut off now.
void write_note(const AsidePlan& plan, const std::vector<std::string>& pods, Files& files) {
  const Json note{{"folder", plan.folder}, {"pods", pods}};
  files.write(paths::rest, note.dump(2) + "\n", {0600});
}

void arm(const AsidePlan& plan, Files& files, System& system, const Tell& sink) {
  files.make_dir(paths::state, 0700);
  files.make_dir(plan.folder, 0700);
  install_timer({kUnits, recover_service(plan.program), recover_timer(),
                 "if this command is interrupted, run it again"},
                files, system, sink);
  write_note(plan, plan.pods, files);
}

void disarm(Files& files, System& system) {
  files.remove(paths::rest);
  remove_timer(kUnits, files, system);
}

/// With the kubelet at rest.
void stop_in_order(const AsidePlan& plan, Cri& cri, const Files& files, const Tell& sink) {
  auto first = plan.pods;
  std::erase(first, kLast);
  stop_pods(first, api_server_grace(plan.grace, files), cri, sink);
  if (first.size() < plan.pods.size())
    stop_pods({kLast}, std::max(plan.grace, kLastGrace), cri, sink);
}

void take_off(const AsidePlan& plan, Cri& cri, Files& files, const Tell& sink) {
  stop_in_order(plan, cri, files, sink);
  for (const auto& pod : plan.pods)
    if (files.look(manifest(pod))) carry(manifest(pod), aside(plan.folder, pod), files);
}

struct Note {
  std::string folder;
  std::vector<std::string> pods;
};

std::optional<Note> read_note(const Files& files) {
  const auto text = files.read(paths::rest);
  if (!text) return std::nullopt;
  const auto root = parse_json(*text);
  Note note{string_in(root, "/folder"), {}};
  for (const auto& pod : list_in(root, "/pods"))
    if (pod.is_string()) note.pods.push_back(pod.get<std::string>());
  return note;
}

void end_rest(const Note& note, Files& files, System& system) {
  auto pods = note.pods;  // etcd first: the others wait for it
  std::stable_partition(pods.begin(), pods.end(), [](const auto& pod) { return pod == kLast; });
  for (const auto& pod : pods) bring_back(note.folder, pod, files);
  // before the note goes, which is what calls us again; at boot the kubelet's own start waits for
  // us
  if (system.unit_file_state(kKubelet)) system.unit(kKubelet, UnitAction::begin);
}

using MakeWay = std::function<void(Files&, System&, const Tell&)>;

/// Stops the kubelet, with all armed that starts it again. `make_way` is for the virtual IP.
std::shared_ptr<Cri> lay_to_rest(const AsidePlan& plan,
                                 const std::function<std::shared_ptr<Cri>()>& runtime, Files& files,
                                 System& system, const Tell& sink,
                                 const MakeWay& make_way) {
  if (!system.unit_file_state(kKubelet))
    throw Error("this node's kubelet is not managed by systemd, so it cannot be stopped",
                "run the command on the node itself, with kubelet.service installed");
  auto cri = runtime();
  cri->version();  // it has to answer before the kubelet rests
  if (std::ranges::any_of(plan.pods, is_needed_for_api)) make_way(files, system, sink);
  arm(plan, files, system, sink);
  system.unit(kKubelet, UnitAction::stop);
  return cri;
}

/// The server closes its connections while it still has the virtual IP; else a watch on one of them
/// would see nothing for 30 s.
void stop_and_hand_over(const AsidePlan& plan, Cri& cri, Files& files, System& system,
                        const Tell& sink) {
  forward_virtual_ip(NewConnections::held, files, system, sink);
  stop_in_order(plan, cri, files, sink);
  hand_over_virtual_ip(files, system, sink);
  stop_forwarding(files, system);
}

void stay_in_place(Files&, System&, const Tell&) {}

/// A pod network's plugin asks the API server when it removes a pod, perhaps through a static pod.
/// Its failure only costs a warning, since the pod's containers have stopped by then.
void remove_other_pods(const AsidePlan& plan, Cri& cri, const Tell& sink) {
  const auto containers = cri.containers();
  for (const bool from_file : {false, true}) {
    auto pods = cri.pods();
    std::erase_if(pods, [&](const Sandbox& pod) {
      return is_static_pod(pod, plan.pods) ||
             pod.annotations.contains("kubernetes.io/config.hash") != from_file;
    });
    std::vector<std::future<void>> stopping;
    for (const auto& pod : pods)
      stopping.push_back(
          std::async(std::launch::async, [&] { stop_pod(pod, containers, kLastGrace, cri); }));
    for (std::size_t i = 0; i < pods.size(); ++i)
      if (const auto removed = attempt([&] { stopping[i].get(); }); !removed)
        tell(sink, {Event::Kind::warning, pods[i].name, "cannot remove the pod: " + removed.why});
  }
}

}  // namespace

void set_aside(const AsidePlan& plan, const std::function<std::shared_ptr<Cri>()>& runtime,
               Files& files, System& system, const Tell& sink) {
  const bool done = std::none_of(plan.pods.begin(), plan.pods.end(),
                                 [&](const auto& pod) { return files.look(manifest(pod)); });
  if (done && !files.look(paths::rest)) return;
  const auto cri = lay_to_rest(plan, runtime, files, system, sink, hand_over_virtual_ip);
  take_off(plan, *cri, files, sink);
  system.unit(kKubelet, UnitAction::start);
  disarm(files, system);
}

void stop_for_reboot(const AsidePlan& plan, const std::function<std::shared_ptr<Cri>()>& runtime,
                     Files& files, System& system, const Tell& sink) {
  const auto cri = lay_to_rest(plan, runtime, files, system, sink, stay_in_place);
  stop_and_hand_over(plan, *cri, files, system, sink);
}

void with_all_pods_removed(const AsidePlan& plan, const std::function<void()>& change,
                           const std::function<std::shared_ptr<Cri>()>& runtime, Files& files,
                           System& system, const Dial& http, const Tell& sink) {
  const auto cri = lay_to_rest(plan, runtime, files, system, sink, stay_in_place);
  const auto remove_and_change = [&] {
    remove_other_pods(plan, *cri, sink);
    if (!plan.pods.empty()) {
      stop_leaders(plan.pods, *cri, files, http, sink);
      if (plan.grace == kNoGrace) hold_new_connections(plan.program, files, system);
      stop_and_hand_over(plan, *cri, files, system, sink);
    }
    change();
  };
  transact(remove_and_change, [&] { recover(files, system); });
  system.unit(kKubelet, UnitAction::start);
  disarm(files, system);
}

void with_pods_removed(const AsidePlan& plan,
                       const std::function<std::vector<Sandbox>(const Cri&)>& choose,
                       const std::function<void()>& change,
                       const std::function<std::shared_ptr<Cri>()>& runtime, Files& files,
                       System& system, const Tell& sink) {
  const auto cri = lay_to_rest(plan, runtime, files, system, sink, stay_in_place);
  const auto remove_and_change = [&] {
    stop_side_by_side(choose(*cri), plan.grace, *cri, sink);
    change();
  };
  transact(remove_and_change, [&] { recover(files, system); });
  system.unit(kKubelet, UnitAction::start);
  disarm(files, system);
}

bool restart_server_with_etcd(std::vector<std::string>& pods) {
  const auto etcd = std::ranges::find(pods, kLast);
  if (etcd == pods.end() || std::ranges::count(pods, kServer) > 0) return false;
  pods.insert(std::next(etcd), kServer);
  return true;
}

void exchange(AsidePlan plan, const std::function<void()>& put,
              const std::function<std::shared_ptr<Cri>()>& runtime, Files& files, System& system,
              const Dial& http, const Tell& sink) {
  const bool with_server = files.look(manifest(kServer)) && restart_server_with_etcd(plan.pods);
  const auto cri = lay_to_rest(plan, runtime, files, system, sink, divert_virtual_ip);
  stop_leaders(plan.pods, *cri, files, http, sink);
  if (plan.grace == kNoGrace && std::ranges::count(plan.pods, kServer) > 0)
    hold_new_connections(plan.program, files, system);
  take_off(plan, *cri, files, sink);
  put();
  if (with_server && !files.look(manifest(kServer))) bring_back(plan.folder, kServer, files);
  write_note(plan, {}, files);
  system.unit(kKubelet, UnitAction::start);
  disarm(files, system);
  for (const auto& pod : plan.pods) files.remove(aside(plan.folder, pod));
}

void put_back(const AsidePlan& plan, const std::string& pod, Files& files) {
  bring_back(plan.folder, pod, files);
}

void put_all_back(const AsidePlan& plan, Files& files) {
  put_back(plan, kLast, files);
  for (const auto& pod : plan.pods) put_back(plan, pod, files);
}

bool recover(Files& files, System& system) {
  const auto note = read_note(files);
  if (note) end_rest(*note, files, system);
  disarm(files, system);  // without a note: what was laid down ahead of it
  return note.has_value();
}

void recover_if_cut_off(Files& files, System& system, const Tell& sink) {
  const auto held = system.lock(paths::rest_lock);
  if (held && recover(files, system))
    tell(sink,
         {Event::Kind::notice, "kubelet",
          "a command was interrupted while the kubelet was stopped: its static pods are restored"});
}

}  // namespace kcluster
