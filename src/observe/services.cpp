#include "observe/services.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/attempt.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "observe/node.h"
#include "pki/certificate.h"
#include "status/api_balancer.h"
#include "status/virtual_ip.h"

namespace kcluster {
namespace {

/// What `systemctl show` adds to the System port's view of a service.
struct ShownService {
  std::string program;                ///< of its ExecStart
  std::vector<std::string> programs;  ///< that it cannot start without
  std::string main_pid;
  bool is_activating = false, is_dependency = false, has_failed = false;
  bool awaits_restart = false, has_crashed = false;  ///< since somebody last started it
};

/// A command looks like "{ path=/usr/bin/kubelet ; argv[]=... ; ignore_errors=no ; ... }".
void add_command(const std::string& key, const std::string& command, ShownService& service) {
  constexpr std::string_view kPath = "{ path=";
  if (!command.starts_with(std::string(kPath) + "/")) return;
  const auto path = command.substr(kPath.size(), command.find(" ; ") - kPath.size());
  if (key == "ExecStart") service.program = path;
  if (command.find("ignore_errors=yes") == command.npos) service.programs.push_back(path);
}

std::map<std::string, ShownService> show_services(const std::vector<std::string>& names,
                                                  const System& system) {
  std::vector<std::string> argv{"systemctl", "show",
                                "--property=Id,ActiveState,SubState,NRestarts,MainPID,ExecStart,"
                                "ExecStartPre,WantedBy,RequiredBy"};
  argv.insert(argv.end(), names.begin(), names.end());
  const auto shown = attempt([&] { return system.ask(argv).out; }).value.value_or("");
  std::map<std::string, ShownService> services;
  std::string name;
  ShownService service;
  for (const auto& line : split(shown + "\n", '\n')) {
    const auto key = line.substr(0, line.find('='));
    const auto value = line.substr(std::min(line.size(), key.size() + 1));
    if (line.empty() && !name.empty()) services[std::exchange(name, "")] = service;
    if (line.empty()) service = {};
    if (key == "Id") name = value;
    if (key == "MainPID") service.main_pid = value;
    if (key == "ActiveState") service.is_activating = value == "activating";
    if (key == "ActiveState") service.has_failed = value == "failed";
    if (key == "SubState") service.awaits_restart = value.starts_with("auto-restart");
    if (key == "NRestarts") service.has_crashed = value != "0";
    if (key.starts_with("ExecStart")) add_command(key, value, service);
    if (key.ends_with("edBy") && value.find(".service") != value.npos) service.is_dependency = true;
  }
  return services;
}

std::string service_behind(std::string_view unit) {
  return Path(unit).replace_extension(".service").string();
}

bool has_own_unit(std::string_view unit, const Files& files) {
  return files.look(Path(paths::systemd_units) / unit).has_value();
}

/// kcluster's state files show what it has set up, so a balancer of the user's is not among them.
bool is_used(const Service& service, const Files& files, const System& system) {
  const std::string unit(service.unit);
  switch (service.kind) {
    case Service::Kind::runtime:
      return kubelet_socket(files).ends_with("/" + Path(unit).stem().string() + ".sock") &&
             system.unit_file_state(unit);
    case Service::Kind::api_balancer:
      return !balanced_servers(files).empty();
    case Service::Kind::virtual_ip:
      return read_virtual_ip(files).has_value();
    case Service::Kind::kubelet:  // one that is installed without a unit is run some other way
      return system.unit_file_state(unit) || !kubelet_version(system);
    case Service::Kind::pod_network:  // earlier releases ran it from a timer
      return (has_own_unit(unit, files) || files.look(paths::cni_config)) &&
             !has_own_unit("kcluster-pod-network.timer", files);
    case Service::Kind::timer:
      return has_own_unit(unit, files);
  }
  return false;
}

bool is_program(const std::string& path, const Files& files) {
  const auto found = files.look(files.resolved(path));
  return found && found->kind == Stat::Kind::file;
}

/// Between two crashes a service runs for a moment, and looks like any other.
bool is_crashing(const std::string& name, const ShownService& shown, const System& system,
                 Time now) {
  constexpr Seconds kSettled{5};
  if (shown.awaits_restart || !shown.has_crashed) return shown.awaits_restart;
  const auto since = system.running_since(name);
  return shown.is_activating || (since && std::chrono::abs(now - *since) < kSettled);
}

SeenUnit observe_unit(const Service& service, ShownService shown, const Files& files,
                      const System& system, Time now) {
  const std::string name(service.unit);
  const bool crashing = is_crashing(name, shown, system, now);
  SeenUnit unit{name, system.unit_file_state(name).value_or(""),
                !crashing && (shown.is_activating || system.active(name)), crashing,
                shown.is_dependency};
  if (unit.file_state.empty() && !service.program.empty())
    shown.programs = {std::string(service.program)};
  for (const auto& program : shown.programs)
    if (!is_program(program, files)) unit.lost_program = program;
  return unit;
}

std::vector<std::string> command_line(const ShownService& service, const Files& files) {
  const auto text = attempt([&] { return files.read("/proc/" + service.main_pid + "/cmdline"); });
  if (service.main_pid.empty() || !text || !*text) return {};
  auto words = split(**text, '\0');
  std::erase(words, "");
  return words;
}

bool is_wrapped(const ShownService& kubelet) {
  return Path(kubelet.program).filename() != "kubelet";
}

std::string program_of_kubelet(const ShownService& kubelet, const Files& files) {
  auto program = kubelet.program;
  if (is_wrapped(kubelet)) {
    const auto words = command_line(kubelet, files);
    const bool is_kubelet = !words.empty() && words.front().starts_with('/') &&
                            Path(words.front()).filename().string().starts_with("kubelet");
    program = is_kubelet ? words.front() : "";
  }
  return program.empty() || program == kPackagedKubelet ? program
                                                        : files.resolved(program).string();
}

/// A running kubelet goes on with the certificate that it has rotated, but the next one starts from
/// kubelet.conf. Credentials other than a certificate are not judged.
std::string fault_of_credentials(const Files& files, Time now) {
  const std::string path = paths::kubelet_conf;
  if (files.read(path).value_or("").find("client-certificate") == std::string::npos) return "";
  const auto expiry = attempt([&] {
    const auto pem = read_kubeconfig(path, files).certificate;
    return Certificate::parse(pem, path).front().not_after();
  });
  if (!expiry) return expiry.why;
  if (*expiry >= std::chrono::floor<Seconds>(now)) return "";
  return "the client certificate of " + path + " expired at " + rfc3339(*expiry);
}

}  // namespace

NodeServices observe_services(const Files& files, const System& system, Time now) {
  NodeServices seen;
  if (!files.look(paths::kubelet_conf)) return seen;
  std::vector<const Service*> used;
  std::vector<std::string> names;
  for (const auto& service : known_services())
    if (attempt([&] { return is_used(service, files, system); }).value == true) {
      used.push_back(&service);
      names.push_back(service_behind(service.unit));
    }
  auto shown = names.empty() ? std::map<std::string, ShownService>() : show_services(names, system);
  for (const auto* service : used) {
    auto details = shown[service_behind(service->unit)];
    // That a timer's service is at work says nothing about the timer.
    const bool is_timer = service->kind == Service::Kind::timer;
    const bool has_failed = is_timer && details.has_failed;
    if (is_timer) details = {.programs = details.programs};
    if (const auto unit =
            attempt([&] { return observe_unit(*service, details, files, system, now); }))
      seen.units.emplace_back(*unit).last_run_failed = has_failed;
  }
  seen.kubelet_program = program_of_kubelet(shown[kKubeletUnit], files);
  seen.credentials_fault =
      attempt([&] { return fault_of_credentials(files, now); }).value.value_or("");
  seen.is_paused = attempt([&] {
                     return files.look(paths::rest) || files.look(paths::reset_hints);
                   }).value == true;
  return seen;
}

std::string installed_kubelet(const Files& files, const System& system) {
  const auto program =
      program_of_kubelet(show_services({kKubeletUnit}, system)[kKubeletUnit], files);
  return (program.empty() ? kubelet_version(system) : kubelet_version(system, program))
      .value_or("");
}

std::vector<std::string> wrapped_kubelet_arguments(const Files& files, const System& system) {
  const auto kubelet = show_services({kKubeletUnit}, system)[kKubeletUnit];
  return is_wrapped(kubelet) ? command_line(kubelet, files) : std::vector<std::string>();
}

}  // namespace kcluster
