#include "phases/apply/users.h"

#include <set>

#include "base/text.h"
#include "kube/access/bindings.h"
#include "machines/access/fleet_access.h"
#include "machines/executor/action_run.h"
#include "phases/apply/plan/users.h"

namespace kcluster {
namespace {

AccessKeeper keeper_of(ActionRun& run) {
  return fleet_access_keeper(run.file, run.members.fleet, run.remote(), run.members.here);
}

/// What the file changes, one sentence for each user. `due` are the bindings that differ from the
/// present list.
std::vector<std::string> access_changes(const UserGrants& wanted, const AccessList& present,
                                        const BindingChanges& due) {
  std::vector<std::string> changes;
  std::set<std::string> named;
  const auto add = [&](const std::string& name, const std::string& change) {
    if (named.insert(name).second) changes.push_back(change);
  };
  for (const auto& [name, grant] : present.users)
    if (!wanted.contains(name)) add(name, "end the access of " + name);
  for (const auto& [name, grant] : wanted) {
    const auto old = present.users.find(name);
    if (old == present.users.end())
      add(name, "add the user " + name + ": " + grant_text(grant));
    else if (old->second != grant)
      add(name, "give " + name + " " + grant_text(grant) + ", not " + grant_text(old->second));
  }
  const auto holder_of = [&](const Json& binding) {
    const auto known = present.credentials.find(credential_of(binding));
    return known == present.credentials.end() ? "an expired credential" : known->second.name;
  };
  for (const auto& each : due.to_create)
    add(holder_of(each), "create the bindings that " + holder_of(each) + " lacks");
  for (const auto& each : due.to_delete)
    add(holder_of(each), "delete the bindings that " + holder_of(each) + " must not have");
  return changes;
}

std::vector<std::string> due_changes(const MachinesFile& file, const AccessKeeper& keeper) {
  const auto list = keeper.read();
  const auto due =
      list.empty() ? BindingChanges() : due_bindings(list, keeper.api, keeper.clock.now());
  return access_changes(file.users, list, due);
}

}  // namespace

void survey_users(const MachinesFile& file, Fleet& fleet, const Ports& here, Survey& survey) {
  if (!survey.exists) {
    survey.access_changes = access_changes(file.users, {}, {});
    return;
  }
  const auto keeper = fleet_access_keeper(file, fleet, fleet.at(survey.leader), here);
  survey.access_changes = due_changes(file, keeper);
  if (survey.access_changes.empty()) return;
  for (const auto& [name, grant] : file.users)
    if (!keeper.api.get("/apis/rbac.authorization.k8s.io/v1/clusterroles/" +
                        percent_encoded(grant.role, "-:.")))
      fleet.warn(survey.leader, "the cluster has no ClusterRole " + grant.role + ", so " + name +
                                    " can do nothing until it has");
}

void settle_access(const MachinesFile& file, const std::string& leader, Fleet& fleet,
                   const Ports& here) {
  fleet_access_keeper(file, fleet, fleet.at(leader), here).change([](AccessList&) {});
}

void SetUsers::run(ActionRun& run) const {
  keeper_of(run).change([&](AccessList& list) { list.set_users(run.file.users); });
}

NotYet SetUsers::missing(ActionRun& run) const {
  const auto due = due_changes(run.file, keeper_of(run));
  return due.empty() ? NotYet() : "still to do: " + due.front();
}

}  // namespace kcluster
