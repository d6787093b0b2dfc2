#include "machines/executor/action_run.h"
#include "phases/join/plan/fleet.h"
#include "plan/machines/old_nodes.h"

namespace kcluster {

void JoinCluster::run(ActionRun& run) const {
  auto spec = run.machine().spec;
  if (const auto old = run.survey.inheritances.find(spec.name);
      old != run.survey.inheritances.end())
    spec = with_inherited_taints(spec, old->second, applied_marks_of(run.machine(), run.survey));
  run.step(node_command::join(run.file, spec, run.members.invitation_to_join(shares_keys)));
}

NotYet JoinCluster::missing(ActionRun& run) const {
  if (!run.machine_now().is_member()) return "its join has not finished";
  return unless(!run.node().is_null(), "the cluster does not have its Node");
}

}  // namespace kcluster
