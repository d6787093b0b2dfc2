#include "phases/monitor/timer.h"

#include "base/attempt.h"
#include "kubernetes/paths.h"
#include "manifest/template.h"
#include "manifest/units.h"
#include "node/timer_unit.h"

namespace kcluster {
namespace {

Path settings_file() { return Path(paths::monitor) / "settings.json"; }

}  // namespace

bool has_workers_monitor(const Files& files) {
  return attempt([&] { return stored_monitor_settings(files).is_worker; }).value.value_or(false);
}

Path monitor_kubeconfig(const Files& files) {
  return has_workers_monitor(files) ? paths::kubelet_conf : paths::admin_conf;
}

MonitorSettings stored_monitor_settings(const Files& files) {
  return parse_monitor_settings(files.read(settings_file()).value_or("{}"));
}

std::string installed_monitor(const Files& files) {
  if (!files.look(Path(paths::systemd_units) / (std::string(monitor_timer) + ".timer"))) return {};
  return attempt([&] { return settings_digest(stored_monitor_settings(files)); })
      .value.value_or("invalid");
}

void install_monitor_timer(const MonitorSettings& settings, Ports& ports) {
  const std::vector<std::string> command{ports.system.facts().program, "status", "--monitor"};
  const bool notifies = settings.notifies() || settings.is_worker;
  install_timer({monitor_timer, monitor_service(command),
                 fill_plain("monitor.timer", {{"interval", notifies ? "1min" : "1h"}}),
                 "schedule `kcluster status --monitor`"},
                ports.files, ports.system, ports.tell);
  // Last, because `apply` sees in them whether the timer is the file's.
  ports.files.make_dir(paths::monitor, 0700);
  ports.files.write(settings_file(), settings_text(settings).reveal(), {0600, Secrecy::secret});
  ports.report.results.push_back(
      timer_result(monitor_timer, notifies ? "minutely" : "hourly", command));
}

void remove_monitor_timer(Ports& ports) {
  if (ports.files.look(paths::monitor)) ports.files.remove_tree(paths::monitor);
  remove_timer(monitor_timer, ports.files, ports.system);
}

}  // namespace kcluster
