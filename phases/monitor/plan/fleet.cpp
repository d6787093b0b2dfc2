#include "phases/monitor/plan/fleet.h"

#include <algorithm>

#include "phases/backup/plan/fleet.h"
#include "phases/monitor/plan/settings.h"

namespace kcluster {
namespace {

bool has_monitor(const SeenMachine& machine) {
  return machine.spec.control_plane && machine.facts && !machine.facts->monitor.empty();
}

/// The default backups mark a cluster that has had the defaults from its start, also after a
/// restore.
bool wants_monitor(const MachinesFile& file, const Survey& survey) {
  return file.monitors.value_or(file.notify || !survey.exists || uses_own_backups(file) ||
                                std::ranges::any_of(survey.machines, has_monitor));
}

std::string summary_of(const SeenMachine& machine, bool notifies, bool tests) {
  if (!machine.spec.control_plane) return "report its findings to the control planes";
  if (notifies)
    return tests ? "set up notifications, and send a test message" : "set up notifications";
  return has_monitor(machine) ? "stop the notifications" : "schedule the monitor";
}

}  // namespace

FleetLane plan_monitor(const SeenMachine& machine, const MachinesFile& file, const Survey& survey) {
  const auto& name = machine.spec.name;
  const bool is_worker = !machine.spec.control_plane;
  if (!wants_monitor(file, survey) || (is_worker && !monitor_settings(file).sends_messages())) {
    if (machine.facts->monitor.empty()) return {};
    return {{.machine = name,
             .summary = "remove the monitor",
             .work = SetMonitor{{node_command::remove_monitor()}, ""},
             .is_optional = true}};
  }
  const auto settings = is_worker ? MonitorSettings{.is_worker = true} : monitor_settings(file);
  const auto digest = settings_digest(settings);
  if (machine.facts->monitor == digest) return {};
  const bool tests = settings.notifies() && name == survey.leader;
  return {
      {.machine = name,
       .summary = summary_of(machine, settings.notifies(), tests),
       .work = SetMonitor{{node_command::install_monitor(settings_text(settings), tests)}, digest},
       .is_optional = true}};
}

}  // namespace kcluster
