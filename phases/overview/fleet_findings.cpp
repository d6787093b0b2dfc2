#include "phases/overview/fleet_findings.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kubernetes/paths.h"
#include "machines/access/user_kubeconfig.h"
#include "phases/overview/remedy_for_file.h"
#include "status/findings/node_certificates.h"

namespace kcluster {
namespace {

std::string text_for_file(const HealthFinding& finding, const MachinesFile& file) {
  auto what = remedy_for_file(placed_text(finding, ""), file);
  // The error of `status --exit-code` names doctor once for all of these.
  if (finding.remedy.with_file == "doctor" || finding.remedy == Remedy()) return what;
  return what + "; " + remedy_for_file(finding.remedy, file);
}

}  // namespace

Remedy trusted_remedy(Remedy remedy, const MachineSpec& machine) {
  return machine.control_plane ? remedy : remedy_of_worker(std::move(remedy), machine.name);
}

HealthFindings merged_findings(const std::map<std::string, Json>& statuses,
                               const MachinesFile& file) {
  HealthFindings merged;
  for (const auto& machine : file.machines)
    for (const auto& fields : list_in(statuses.at(machine.name), "/findings")) {
      auto finding = finding_in(fields);
      if (!machine.control_plane && finding.node != machine.name) continue;
      finding.remedy = trusted_remedy(finding.remedy, machine);
      const auto same = std::ranges::find(merged, finding.key(), &HealthFinding::key);
      if (same == merged.end())
        merged.push_back(std::move(finding));
      else if (finding.node == machine.name && finding.severity >= same->severity)
        *same = std::move(finding);
    }
  std::ranges::stable_partition(merged, &HealthFinding::is_problem);
  return merged;
}

HealthFindings findings_of_this_computer(const MachinesFile& file, Fleet& fleet,
                                         const Ports& ports) {
  const auto leader = std::ranges::find_if(file.machines, [&](const MachineSpec& each) {
    return each.control_plane && !fleet.failure(each.name);
  });
  HealthFindings found;
  if (leader == file.machines.end()) return found;
  attempt([&] {
    const auto ca = fleet.at(leader->name).read(std::string(paths::pki) + "/ca.crt");
    for (const auto& [path, expires] : saved_admin_certificates(ca, file, ports))
      if (auto finding = expiring_kubeconfig(path, expires, {"save it again", "", "", "apply"},
                                             ports.clock.now()))
        found.push_back(*std::move(finding));
  });
  return found;
}

std::string finding_line(const HealthFinding& finding, const MachinesFile& file) {
  return std::string(severity_name(finding.severity)) + ": " + text_for_file(finding, file) + "\n";
}

void warn_of_findings(const MachinesFile& file, Fleet& fleet) {
  std::map<std::string, Json> statuses;
  for (const auto& machine : file.machines) statuses[machine.name];
  fleet.each([&](const MachineSpec& machine, Remote& remote) {
    attempt([&] { statuses.at(machine.name) = remote.query(node_command::status()); });
  });
  for (const auto& each : merged_findings(statuses, file))
    // A reboot has its own words for an unhealthy machine, and it ends these two.
    if (each.remedy.with_file != "doctor" && each.name != "restart-pending" &&
        each.name != "dns-on-one-node")
      fleet.warn(statuses.contains(each.node) ? each.node : file.machines.front().name,
                 text_for_file(each, file));
}

}  // namespace kcluster
