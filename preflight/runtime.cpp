#include <fmt/format.h>

#include <array>

#include "base/attempt.h"
#include "base/text.h"
#include "config/machines.h"
#include "cri/runtime_facts.h"
#include "kubernetes/apparmor.h"
#include "kubernetes/paths.h"
#include "preflight/checks.h"
#include "base/timed_out.h"

namespace kcluster {
namespace {

struct Runtime {
  std::string_view socket, unit, cgroups;  ///< cgroups: how it is told to use systemd's driver
};
constexpr Runtime kRuntimes[] = {
    {"containerd", "containerd", "set SystemdCgroup in /etc/containerd/config.toml"},
    {"crio", "crio", "set cgroup_manager in /etc/crio/crio.conf"},
    {"dockerd", "cri-docker", "set native.cgroupdriver in /etc/docker/daemon.json"},
};

const Runtime* runtime_of(const std::string& socket) {
  for (const auto& runtime : kRuntimes)
    if (socket.find(runtime.socket) != socket.npos) return &runtime;
  return nullptr;
}

// Packages of containerd from Docker come with CRI switched off.
bool lacks_cri(const std::string& why) {
  const auto words = lower(why);
  return words.find("unimplemented") != words.npos || words.find("unknown service") != words.npos;
}

/// A unit that systemd refuses to start.
bool is_masked(const Runtime* runtime, const ReadPorts& look) {
  if (!runtime) return false;
  const auto state =
      attempt([&] { return look.system.unit_file_state(std::string(runtime->unit) + ".service"); });
  return state && state->value_or("").starts_with("masked");
}

std::string start_it(const std::string& socket, const std::string& why, const ReadPorts& look) {
  const auto* runtime = runtime_of(socket);
  if (is_masked(runtime, look))
    return fmt::format("`systemctl unmask {0} && systemctl enable --now {0}`", runtime->unit);
  if (runtime && runtime->unit == "containerd" && lacks_cri(why))
    return "`containerd config default > /etc/containerd/config.toml && systemctl restart "
           "containerd`";
  if (runtime)
    return fmt::format("`systemctl enable --now {0} && systemctl status {0}`", runtime->unit);
  return "start the runtime, or specify its socket with --cri-socket";
}

Finding hangs(const std::string& socket, const std::string& why) {
  const auto* runtime = runtime_of(socket);
  const std::string_view unit = runtime ? runtime->unit : "RUNTIME";
  return error(
      "CRI", why,
      fmt::format("`systemctl restart {0}`; if it hangs again: `journalctl -u {0}`", unit));
}

Findings masked_at_boot(const Runtime* runtime, const ReadPorts& look) {
  if (!is_masked(runtime, look)) return {};
  return {warning(
      "CRI", fmt::format("{}.service runs but is masked: it will not start again", runtime->unit),
      fmt::format("`systemctl unmask {0} && systemctl enable {0}`", runtime->unit))};
}

RuntimeState ask_state(const CheckPlan& plan, const ReadPorts& look) {
  const auto state = attempt([&] { return look.cri(plan.cri_socket)->state(); });
  if (!state) throw NotChecked(kNeedsRuntime);
  return *state;
}

/// Neither its socket nor its unit is there.
bool is_not_installed(const std::string& socket, const ReadPorts& look) {
  const auto name = runtime_of_socket(socket);
  const auto has_unit =
      attempt([&] { return look.system.unit_file_state(runtime_unit(socket)).has_value(); });
  return !name.empty() && !has_unit.value.value_or(false) &&
         !look.files.look(socket.substr(socket.find("//") + 2));
}

Finding missing_runtime(const CheckPlan& plan) {
  const auto name = runtime_of_socket(plan.cri_socket);
  const auto& version = plan.kubernetes_version.value();
  return error("CRI", "the container runtime " + name + " is not installed",
               fmt::format("`{}/setup-container.sh {} --version v1.{}`", paths::scripts, name,
                           version ? version->minor : newest_known_version().minor));
}

/// Of a runtime that does not tell the kubelet, which keeps to its configuration then. runc with
/// systemd refuses the paths of cgroupfs; the other way round pods start.
Findings judge_untold_driver(const CheckPlan& plan, const ReadPorts& look, const Runtime* runtime) {
  const auto told = attempt([&] { return settings_of(*look.cri(plan.cri_socket)).cgroup_driver; });
  const auto driver = told.value.value_or("");
  if (driver == plan.cgroup_driver) return {};
  const auto remedy =
      fmt::format("{} to use {} as well, and restart the runtime",
                  runtime ? runtime->cgroups : "configure the runtime", plan.cgroup_driver);
  if (driver.empty())
    return {warning("CgroupDriver",
                    "the container runtime does not report its cgroup driver; the kubelet is "
                    "configured for " +
                        plan.cgroup_driver,
                    remedy)};
  const bool refuses = driver == "systemd";
  return {finding(refuses ? Finding::Weight::error : Finding::Weight::warning, "CgroupDriver",
                  fmt::format("the container runtime is configured for the cgroup driver {}, the "
                              "kubelet for {}: {}",
                              driver, plan.cgroup_driver,
                              refuses ? "no pod would start" : "the node can become unstable"),
                  remedy)};
}

}  // namespace

Findings check_runtime(const CheckPlan& plan, const ReadPorts& look) {
  const auto& socket = plan.cri_socket;
  const auto version = attempt_in_time<RuntimeHangs>([&] { return look.cri(socket)->version(); });
  if (version.late) return {hangs(socket, version.why)};
  if (!version && is_not_installed(socket, look)) return {missing_runtime(plan)};
  if (!version)
    return {error(
        "CRI", fmt::format("the container runtime at {} does not respond: {}", socket, version.why),
        start_it(socket, version.why, look))};
  if (version->api != "v1")
    return {error("CRI",
                  fmt::format("{} {} speaks CRI {}, the kubelet needs v1", version->name,
                              version->version, version->api),
                  fmt::format("install a newer {}", version->name))};
  const auto state = look.cri(socket)->state();
  if (state.runtime_ready) return masked_at_boot(runtime_of(socket), look);
  return {error("CRI",
                fmt::format("the container runtime at {} is not ready: {}", socket, state.reason),
                start_it(socket, state.reason, look))};
}

// Silence is the business of CRI. A runtime that does not know RuntimeConfig cannot tell its
// driver.
Findings check_runtime_version(const CheckPlan& plan, const ReadPorts& look) {
  if (!ask_state(plan, look).cgroup_driver.empty()) return {};
  return {warning("ContainerRuntimeVersion",
                  "this container runtime does not report its cgroup driver to the kubelet (CRI's "
                  "RuntimeConfig), which a future kubelet will require",
                  "upgrade it to containerd 2.0, CRI-O 1.28 or newer; in a Machines file, set "
                  "`containerdVersion: \"2\"`")};
}

// Since 1.31 the kubelet takes what the runtime says, so pods start all the same.
Findings check_cgroup_driver(const CheckPlan& plan, const ReadPorts& look) {
  const auto state = ask_state(plan, look);
  if (state.cgroup_driver == plan.cgroup_driver) return {};
  const auto* runtime = runtime_of(plan.cri_socket);
  if (state.cgroup_driver.empty()) return judge_untold_driver(plan, look, runtime);
  return {finding(
      plan.follows_runtime ? Finding::Weight::warning : Finding::Weight::error, "CgroupDriver",
      fmt::format("the container runtime uses the cgroup driver {}, the kubelet's "
                  "configuration says {}{}",
                  state.cgroup_driver, plan.cgroup_driver,
                  plan.follows_runtime ? "; the kubelet will use the runtime's" : ""),
      fmt::format("{} to use systemd for both, and restart the runtime; or set cgroupDriver: {} in "
                  "the KubeletConfiguration",
                  runtime ? runtime->cgroups : "configure the runtime", state.cgroup_driver))};
}

Findings check_apparmor(const CheckPlan& plan, const ReadPorts& look) {
  if (trim(look.files.read(apparmor::restriction).value_or("")) != "1") return {};
  const auto runtime = attempt([&] { return look.cri(plan.cri_socket)->version(); });
  if (!runtime) throw NotChecked(kNeedsRuntime);
  if (apparmor::allows_stacked_label(runtime->name, runtime->version)) return {};
  return {warning("AppArmor", apparmor::consequence, apparmor::remedy)};
}

}  // namespace kcluster
