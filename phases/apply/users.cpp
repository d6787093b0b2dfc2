#include "phases/apply/users.h"

#include "base/text.h"
#include "machines/access/fleet_access.h"
#include "machines/executor/action_run.h"
#include "phases/apply/plan/users.h"

namespace kcluster {
namespace {

AccessKeeper keeper_of(ActionRun& run) {
  return fleet_access_keeper(run.file, run.members.fleet, run.remote(), run.members.here);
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
