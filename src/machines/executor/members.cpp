#include "machines/executor/members.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "node/cluster_objects.h"
#include "node/reach.h"
#include "plan/machines/differences.h"
#include "plan/machines/node_commands.h"
#include "plan/machines/recovery.h"
#include "plan/machines/together.h"

namespace kcluster {
namespace {

/// Whoever was interrupted in a cluster-wide command goes on with it.
int claim_to_lead(const SeenMachine& machine) {
  if (!machine.spec.control_plane) return -1;
  if (machine.facts->unfinished == "upgrade apply") return 4;
  if (machine.is_member() && !has_lost_address(machine)) return 3;
  return machine.is_member() ? 2 : machine.facts->unfinished == "init" ? 1 : 0;
}

}  // namespace

Survey gather_facts(const MachinesFile& file, Fleet& fleet) {
  Survey survey;
  survey.file_name = file.source.empty() ? "FILE" : shell_word(file.source);
  for (const auto& spec : file.machines) survey.machines.push_back({spec});
  fleet.each([&](const MachineSpec& spec, Remote& remote) {
    const auto said = remote.facts();
    survey.machine(spec.name).facts = spec.control_plane ? said : worker_facts(said);
  });
  return survey;
}

void choose_leader(const MachinesFile& file, const Fleet& fleet, Survey& survey) {
  fleet.refuse_if_unfit();
  const auto& leader = *std::ranges::max_element(survey.machines, {}, claim_to_lead);
  survey.leader = leader.spec.name;
  survey.exists = leader.is_member();
  choose_initial_control_planes(file, survey);
}

Members::Members(const MachinesFile& machines, Fleet& connections, Runner& own_runner, Survey known)
    : file(machines),
      fleet(connections),
      runner(own_runner),
      here(runner.observed()),
      survey(std::move(known)) {}

void Members::require_cluster() const {
  refuse_open_recovery(file, survey);
  auto faults = identity_faults(survey, file.endpoint());
  for (const auto& machine : survey.machines)
    if (machine.facts && !machine.is_member())
      faults.push_back({Finding::Weight::error, machine.spec.name, "", "it is in no cluster",
                        "take it out of the file, or first run: " + file.command("apply")});
  fleet.refuse_if_unfit(faults);
}

void Members::read_nodes() {
  for (const auto& node : cluster_nodes(api()))
    survey.nodes[string_in(node, "/metadata/name")] = node;
}

Remote& Members::control_plane(const std::string& avoid) {
  if (avoid == survey.leader)
    for (const auto& machine : survey.machines)
      if (machine.spec.control_plane && machine.is_member() && machine.spec.name != avoid)
        return fleet.at(machine.spec);
  return fleet.at(survey.leader);
}

Client Members::api(const std::string& avoid) {
  return Client(control_plane(avoid).api(), {&here.clock, api_patience});
}

Json Members::invitation(bool for_control_planes) {
  const std::lock_guard held(inviting_);
  if (invitation_.is_null())
    invitation_ = control_plane().query(node_command::invite(for_control_planes));
  return invitation_;
}

void Members::withdraw_invitations() {
  attempt([&] {
    const std::string secrets = "/api/v1/namespaces/kube-system/secrets";
    Client client(control_plane().api());
    for (const auto& each :
         client.list(secrets + "?fieldSelector=type%3Dbootstrap.kubernetes.io%2Ftoken"))
      if (string_in(each, "/data/description") == base64(kFleetTokenDescription))
        client.remove(secrets + "/" + string_in(each, "/metadata/name"));
  });
}

}  // namespace kcluster
