#include "phases/certs/fleet.h"

#include <algorithm>

#include "base/error.h"
#include "observe/cluster_node.h"
#include "phases/certs/closing.h"
#include "phases/certs/handover.h"
#include "phases/certs/plan/fleet.h"
#include "phases/certs/plan/rotation.h"
#include "workflow/transact.h"

namespace kcluster {
namespace {

/// A node that cannot follow would hold the rotation up half way. After a compromise the API may
/// be down already, and no node must stand in the way.
Json checked_rotation(const RotationChoices& choices, Members& members) {
  const bool is_first = members.survey.performed.empty();
  if (is_first && choices.compromised) return {};
  auto rotation = members.control_plane().query(node_command::rotation_status()).at("rotation");
  if (!is_first) return rotation;
  const auto& parts = choices.parts;
  if (rotation.is_null() && (parts.empty() || choices.rollback))
    throw Error("no CA rotation is under way",
                "to begin one: " + members.file.command("certs rotate-ca all"), Exit::usage);
  if (std::ranges::count(parts, "all") + std::ranges::count(parts, "cluster") == 0) return rotation;
  members.fleet.require_no_failure();
  for (const auto& node : node_names(members.api())) require_listed(node, members.file);
  return rotation;
}

}  // namespace

void renew_cluster_certificates(const std::vector<std::string>& arguments, Executor& executor,
                                Members& members) {
  const auto plan = [&](const Survey& survey) {
    return plan_renewal(members.file, survey, arguments);
  };
  executor.run({plan, closing_of_renewal()}, members);
}

void recover_certificates(Executor& executor, Members& members) {
  const auto plan = [&](const Survey& survey) {
    return plan_certificate_recovery(members.file, survey);
  };
  // A control plane also creates a token, for the command that it prints for the workers.
  const auto withdraw = [&] {
    if (!members.runner.dry_run()) members.withdraw_invitations();
  };
  transact([&] { executor.run({plan, closing_of_certificate_recovery()}, members); }, withdraw);
  withdraw();
}

void rotate_cluster_cas(const RotationChoices& choices, Executor& executor, Members& members) {
  for (const auto& name : choices.parts)
    if (name != "all") rotatable(name);
  for (const auto& name : members.survey.control_planes())  // that of an interrupted run goes on
    if (members.fleet.at(name).has(kHandoverFolder / "worker.json")) members.survey.leader = name;
  Json rotation;
  executor.run(
      {[&](const Survey& survey) {
         return plan_ca_rotation(members.file, survey, rotation, choices);
       },
       closing_of_rotation(members.survey), [&] { rotation = checked_rotation(choices, members); }},
      members);
}

}  // namespace kcluster
