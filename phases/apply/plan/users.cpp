#include "phases/apply/plan/users.h"

#include <set>

namespace kcluster {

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

void add_access_changes(const Survey& survey, FleetPlan& plan) {
  FleetLane lane;
  for (const auto& change : survey.access_changes)
    lane.push_back(
        {.machine = survey.leader, .summary = change, .work = SetUsers(), .is_optional = true});
  plan.add({.lanes = {lane}});
}

}  // namespace kcluster
