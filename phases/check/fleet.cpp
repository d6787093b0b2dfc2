#include "phases/check/fleet.h"

#include "base/attempt.h"
#include "base/json_in.h"
#include "machines/transport/protocol.h"
#include "phases/check/agent_calls.h"
#include "phases/check/check.h"

namespace kcluster {
namespace {

CheckAccess access_through(const std::string& leader, Fleet& fleet) {
  CheckAccess access;
  access.api = [&fleet, leader](Millis limit) { return fleet.at(leader).api(limit); };
  access.probe = [&fleet](const std::string& node, const NodeProbes& task) {
    return fleet.at(node).call(agent::probe_from_pod, {task});
  };
  access.describe = [&fleet](const std::string& node, const std::string& address,
                             const std::vector<std::string>& destinations) {
    return fleet.at(node).call(agent::describe_network, {address, destinations});
  };
  access.certificates = [&fleet, leader] {
    const auto status = fleet.at(leader).query(node_command::status());
    HealthFindings found;
    for (const auto& each : list_in(status, "/findings"))
      if (string_in(each, "/name") == "webhook-certificate") found.push_back(finding_in(each));
    return found;
  };
  return access;
}

CheckReport run_check(const CheckAccess& access, Remote& leader, Millis timeout,
                      const Clock& clock) {
  const auto run = new_check_run();
  leader.call(agent::begin_check, {run});
  auto report = check_report(check_cluster(run, access, timeout, clock));
  attempt([&] { leader.call(agent::end_check); });
  return report;
}

}  // namespace

CheckReport check_during_drain(const std::set<std::string>& machines, const std::string& leader,
                               Millis timeout, Fleet& fleet, const Clock& clock) {
  auto access = access_through(leader, fleet);
  access.probing = access.only = machines;
  access.is_during_drain = true;
  return run_check(access, fleet.at(leader), timeout, clock);
}

CheckReport check_machines(const MachinesFile& file, const std::string& leader, CheckScope scope,
                           Millis timeout, Fleet& fleet, const Clock& clock) {
  auto access = access_through(leader, fleet);
  for (const auto& machine : file.machines)
    if (!fleet.failure(machine.name)) access.probing.insert(machine.name);
  if (scope == CheckScope::reached_machines) access.only = access.probing;

  CheckReport report;
  const bool ran = fleet.perform(leader, "check that the cluster works", [&] {
    report = run_check(access, fleet.at(leader), timeout, clock);
  });
  if (!ran) fleet.require_no_failure();
  for (const auto& warning : report.warnings)
    fleet.warn(leader, warning.what + (warning.name == "not checked" ? "; " + warning.remedy : ""));
  return report;
}

CheckReport check_file(const MachinesFile& file, Millis timeout, Fleet& fleet, const Clock& clock) {
  fleet.each([](const MachineSpec&, Remote&) {});
  for (const auto& machine : file.machines) {
    const auto serves = [&] { return fleet.at(machine).api()->get("/readyz").ok(); };
    if (machine.control_plane && !fleet.failure(machine.name) &&
        attempt(serves).value.value_or(false))
      return check_machines(file, machine.name, CheckScope::whole_cluster, timeout, fleet, clock);
  }
  Error error("no API server is ready", "kcluster doctor -f FILE");
  error.findings = fleet.failures();
  throw error;
}

}  // namespace kcluster
