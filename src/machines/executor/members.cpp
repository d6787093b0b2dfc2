#include "machines/executor/members.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "kube/settled.h"
#include "machines/records/machine_records.h"
#include "node/cluster_objects.h"
#include "node/reach.h"
#include "plan/machines/differences.h"
#include "plan/machines/membership.h"
#include "plan/machines/node_commands.h"

namespace kcluster {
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
  elect_leader(file, survey);
}

Members::Members(const MachinesFile& machines, Fleet& connections, Runner& own_runner, Survey known)
    : file(machines),
      fleet(connections),
      runner(own_runner),
      here(runner.observed()),
      survey(std::move(known)) {}

void Members::require_cluster() const { fleet.refuse_if_unfit(membership_faults(file, survey)); }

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

bool Members::has_etcd_member(const std::string& name) {
  const auto listed = control_plane().query(node_command::etcd_members());
  return std::ranges::any_of(listed.at("members"),
                             [&](const Json& each) { return string_in(each, "/name") == name; });
}

Json Members::invitation(bool for_control_planes) {
  const std::lock_guard held(inviting_);
  if (invitation_.is_null())
    invitation_ = control_plane().query(node_command::invite(for_control_planes));
  return invitation_;
}

Json Members::invitation_to_join(bool for_control_planes) {
  if (const std::lock_guard held(inviting_); !has_recorded_joins_) {
    std::vector<std::string> workers;
    for (const auto& machine : survey.machines)
      if (machine.facts && !machine.is_member() && !machine.spec.control_plane)
        workers.push_back(machine.spec.name);
    Client client(control_plane().api());
    record_joins(workers, client);
    has_recorded_joins_ = true;
  }
  return invitation(for_control_planes);
}

void Members::withdraw_invitations() {
  const std::string secrets = "/api/v1/namespaces/kube-system/secrets";
  const auto delete_own = [&] {
    Client client(control_plane().api());
    bool found = false;
    for (const auto& each :
         client.list(secrets + "?fieldSelector=type%3Dbootstrap.kubernetes.io%2Ftoken"))
      if (string_in(each, "/data/description") == base64(kFleetTokenDescription))
        found |= client.remove(secrets + "/" + string_in(each, "/metadata/name"));
    return found;
  };
  attempt([&] { repeat_until_unchanged("the deletion of this run's token", delete_own); });
}

}  // namespace kcluster
