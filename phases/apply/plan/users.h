#pragma once
#include "kube/access/access_list.h"
#include "kube/access/bindings.h"
#include "machines/plan/fleet_plan.h"

/// The file's `users`.
namespace kcluster {

/// Makes the cluster's list of users the file's, and the bindings follow.
struct SetUsers {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// What the file changes, one sentence for each user. `due` are the bindings that differ from the
/// present list.
std::vector<std::string> access_changes(const UserGrants& wanted, const AccessList& present,
                                        const BindingChanges& due);

void add_access_changes(const Survey& survey, FleetPlan& plan);

}  // namespace kcluster
