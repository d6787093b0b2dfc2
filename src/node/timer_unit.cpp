#include "node/timer_unit.h"

#include "base/text.h"
#include "kubernetes/paths.h"
#include "status/timer_results.h"

namespace kcluster {
namespace {

constexpr const char* kKubelet = "kubelet.service";

std::string unit_path(const std::string& unit) {
  return std::string(paths::systemd_units) + "/" + unit;
}

void stop(System& system, const std::string& unit) {
  if (system.active(unit)) system.unit(unit, UnitAction::stop);
}

constexpr const char* kNeedrestart = "/etc/needrestart";

Path needrestart_exception(const std::string& service) {
  return Path(kNeedrestart) / "conf.d" / Path(service).replace_extension(".conf");
}

/// needrestart would restart it after an unattended update of a library, on all nodes at once.
void exempt_from_needrestart(const std::string& service, Files& files) {
  if (!files.look(kNeedrestart)) return;
  files.write(needrestart_exception(service),
              "# Written by kcluster. `kcluster status` says when this service needs a restart.\n"
              "$nrconf{override_rc}{qr(^\\Q" + service + "\\E$)} = 0;\n",
              {0644});
}

}  // namespace

void install_timer(const TimerUnit& unit, Files& files, System& system, const Tell& sink) {
  const auto timer_name = unit.name + ".timer", service_name = unit.name + ".service";
  const bool service = files.write(unit_path(service_name), unit.service, {0644});
  const bool timer = files.write(unit_path(timer_name), unit.timer, {0644});
  if (!system.unit_file_state(kKubelet))
    return tell(sink, {Event::Kind::warning, timer_name,
                       "this node does not run systemd; " + unit.without});
  if (service || timer) system.unit(timer_name, UnitAction::reload);
  if (system.unit_file_state(timer_name) != "enabled") system.unit(timer_name, UnitAction::enable);
  if (system.unit_file_state(service_name) == "disabled")
    system.unit(service_name, UnitAction::enable);
  if (timer || !system.active(timer_name)) system.unit(timer_name, UnitAction::restart);
}

void install_service(const std::string& name, const std::string& text, const std::string& without,
                     Files& files, System& system, const Tell& sink) {
  const auto service = name + ".service", timer = name + ".timer";
  const bool had_timer = files.look(unit_path(timer)).has_value();
  const bool changed = files.write(unit_path(service), text, {0644}) || had_timer;
  if (!system.unit_file_state(kKubelet))
    return tell(sink,
                {Event::Kind::warning, service, "this node does not run systemd; " + without});
  if (had_timer) stop(system, timer);
  if (had_timer && system.unit_file_state(timer) == "enabled")
    system.unit(timer, UnitAction::disable);
  if (changed) system.unit(service, UnitAction::reload);
  if (system.unit_file_state(service) != "enabled") system.unit(service, UnitAction::enable);
  if (changed || !system.active(service)) system.unit(service, UnitAction::restart);
  if (!had_timer) return;
  files.remove(unit_path(timer));  // last: it shows that the move is not finished
  system.unit(timer, UnitAction::reload);
}

bool keep_service_running(const std::string& service, const std::string& text, Files& files,
                          System& system) {
  const bool runs = system.active(service);
  exempt_from_needrestart(service, files);
  if (files.write(unit_path(service), text, {0644}) || !runs)
    system.unit(service, UnitAction::refresh);
  if (system.unit_file_state(service) != "enabled") system.unit(service, UnitAction::enable);
  if (!runs) system.unit(service, UnitAction::start);
  return runs;
}

void remove_service(const std::string& service, Files& files, System& system) {
  if (files.look(unit_path(service)) && system.unit_file_state(service)) {
    system.unit(service, UnitAction::stop);
    system.unit(service, UnitAction::disable);
  }
  files.remove(unit_path(service));
  files.remove(needrestart_exception(service));
}

Result timer_result(const std::string& name, const std::string& schedule,
                    const std::vector<std::string>& command) {
  return {"timer",
          {{"schedule", schedule}, {"command", command}},
          name + ".timer runs " + schedule + ": " + join(command, " ") + "\n"};
}

void remove_timer(const std::string& name, Files& files, System& system) {
  const auto timer = name + ".timer", service = name + ".service";
  const bool kept = files.look(unit_path(timer)) || files.look(unit_path(service));
  if (kept && system.unit_file_state(kKubelet)) {
    stop(system, timer);
    stop(system, service);
    for (const auto& unit : {timer, service})
      if (system.unit_file_state(unit) == "enabled") system.unit(unit, UnitAction::disable);
  }
  for (const auto& unit : {timer, service}) files.remove(unit_path(unit));
  note_timer_result(name, "", {}, files);
  if (kept && system.unit_file_state(kKubelet)) system.unit(timer, UnitAction::reload);
}

void remove_timers(Files& files, System& system) {
  for (const char* name : {certs_renew_timer, certs_approve_serving_timer, etcd_backup_timer,
                           etcd_changes_timer, metrics_timer, monitor_timer, expire_volumes_timer})
    remove_timer(name, files, system);
}

}  // namespace kcluster
