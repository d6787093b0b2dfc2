#include "phases/certs/closing.h"

#include <algorithm>

#include "base/json_in.h"

namespace kcluster {
namespace {

std::vector<DueStep> due_renewals(Members& now) {
  std::vector<DueStep> due;
  for (const auto& each : now.survey.performed)
    if (!list_in(each.output, "/certificates").empty())
      if (const auto reason = unrenewed_certificate(each.output, now.fleet.at(each.machine)))
        due.push_back({each.machine, each.summary, *reason});
  return due;
}

NotYet expired_certificate(Remote& control_plane) {
  const auto dates = control_plane.query(node_command::certificate_dates());
  for (const auto& each : list_in(dates, "/certificates"))
    if (value_in(each, "/residualTime") < 0 && value_in(each, "/externallyManaged") != true)
      return "the certificate " + string_in(each, "/name") + " expired on " +
             string_in(each, "/expirationDate");
  return std::nullopt;
}

std::vector<DueStep> due_recoveries(Members& now) {
  std::vector<DueStep> due;
  for (const auto* machine : reached_machines(now.survey)) {
    const auto& fault = machine->facts->services.credentials_fault;
    auto reason = unless(fault.empty(), fault);
    if (!reason && machine->spec.control_plane)
      reason = expired_certificate(now.fleet.at(machine->spec));
    if (reason) due.push_back({machine->spec.name, "recover the certificates", *reason});
  }
  return due;
}

std::vector<DueStep> due_rotations(std::vector<std::string> dropped, Members& now) {
  const auto& leader = now.survey.leader;
  const auto status = now.control_plane().query(node_command::rotation_status());
  if (!value_in(status, "/rotation").is_null())
    return {{leader, "finish the rotation",
             "the cluster is at stage " + string_in(status, "/rotation/stage")}};
  for (const auto& kept : now.facts(leader).cas) std::erase(dropped, kept);
  std::vector<DueStep> due;
  for (const auto* machine : reached_machines(now.survey))
    if (const auto& own = machine->facts->cas;
        std::ranges::find_first_of(own, dropped) != own.end())
      due.push_back({machine->spec.name, "drop the replaced CA", "it still trusts that CA"});
  return due;
}

}  // namespace

NotYet unrenewed_certificate(const Json& output, Remote& control_plane) {
  const auto dates = control_plane.query(node_command::certificate_dates());
  for (const auto& renewed : list_in(output, "/certificates"))
    for (const auto& now : list_in(dates, "/certificates"))
      if (string_in(renewed, "/outcome") == "renewed" && renewed.at("name") == now.at("name") &&
          string_in(now, "/expirationDate") < string_in(renewed, "/until"))
        return "the certificate " + string_in(now, "/name") + " still expires on " +
               string_in(now, "/expirationDate");
  return std::nullopt;
}

PlansAgain closing_of_renewal() { return {"not every certificate is renewed", due_renewals}; }

PlansAgain closing_of_certificate_recovery() {
  return {"not every certificate is valid", due_recoveries};
}

PlansAgain closing_of_rotation(const Survey& before) {
  return {"the rotation is not complete",
          std::bind_front(due_rotations, before.machine(before.leader).facts.value().cas)};
}

}  // namespace kcluster
