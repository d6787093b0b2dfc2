#include "phases/reboot/boot.h"

#include <map>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "phases/reboot/obstacles.h"
#include "workloads/replicas.h"

namespace kcluster {
namespace {

/// Returns the new boot ID.
std::string reboot(ActionRun& run) {
  const auto& name = run.action.machine;
  auto* remote = &run.remote();
  refuse_new_obstacles(run);
  const auto before = boot_id(*remote);
  if (run.machine().spec.control_plane) remote->prepare_reboot();
  // The connection may end before the response.
  const auto asked = attempt([&] { return remote->run_program({"systemctl", "reboot"}); });
  if (asked && asked->exit == 1 && !asked->err.empty()) require_success(*asked);
  std::string now;
  const auto look = [&] {
    if (remote == nullptr) remote = &run.members.fleet.reconnect(name);
    return now = boot_id(*remote);
  };
  const auto missing = [&]() -> std::optional<std::string> {
    const auto seen = attempt(look);
    if (seen)
      return now.empty() || now == before ? std::optional<std::string>("it has not shut down yet")
                                          : std::nullopt;
    remote = nullptr;
    throw Silence(seen.why, "check its console; once it is back, run the same command again");
  };
  run.members.here.clock.await(name + " to boot", run.maintenance.timeout(), missing);
  return now;
}

/// By their IDs: the node's pods that the API shows as ready, with their running containers.
std::map<std::string, std::string> ready_containers(ActionRun& run) {
  const auto& name = run.action.machine;
  std::map<std::string, std::string> pods;
  for (const auto& pod : pods_on(name, run.members.api(name)))
    for (const auto& container : list_in(pod, "/status/containerStatuses"))
      if (PodSummary(pod).ready && value_in(container, "/state").contains("running"))
        pods[string_in(container, "/containerID")] = PodSummary(pod).title();
  return pods;
}

}  // namespace

std::string boot_id(Remote& remote) {
  return std::string(trim(remote.read("/proc/sys/kernel/random/boot_id")));
}

void refuse_new_obstacles(ActionRun& run) {
  if (const auto found = reboot_obstacles(run.machine(), run.remote().facts().services, run.file);
      !found.empty())
    throw Error(found.front().what, found.front().remedy);
}

void bring_up(bool reboots, ActionRun& run) {
  run.before = reboots ? Json(ready_containers(run)) : Json();
  run.output = {{"rebooted", reboots}, {"bootID", reboots ? reboot(run) : boot_id(run.remote())}};
  run.maintenance.await_node(run.action.machine,
                             [&](const Json& node) { return stale_report(node, run); });
}

NotYet stale_report(const Json& node, ActionRun& run) {
  if (value_in(node, "/status/nodeInfo/bootID") != run.output.at("bootID"))
    return "its kubelet has not reported since the boot";
  if (run.before.empty()) return std::nullopt;
  for (const auto& [container, pod] : ready_containers(run))
    if (run.before.contains(container))
      return "its kubelet has not reported the pod " + pod + " since the boot";
  return std::nullopt;
}

void shut_down_in_a_moment(const std::string& verb, Remote& remote) {
  require_success(remote.run_program(
      {"systemd-run", "--on-active=3s", "--timer-property=AccuracySec=1s", "systemctl", verb}));
}

}  // namespace kcluster
