#include "machines/executor/action_run.h"
#include "machines/records/machine_records.h"
#include "machines/records/old_nodes.h"
#include "phases/apply/plan/planner.h"
#include "plan/machines/old_nodes.h"

namespace kcluster {

void SetLabelsAndTaints::run(ActionRun& run) const {
  const auto& spec = run.machine().spec;
  const auto old = run.survey.inheritances.find(spec.name);
  const bool inherits = old != run.survey.inheritances.end();
  const auto applied = applied_marks_of(run.machine(), run.survey);
  auto api = run.members.api();
  Json marked;
  api.change("/api/v1/nodes/" + spec.name, [&](Json& node) {
    marked = node =
        marked_node(inherits ? with_inheritance(node, old->second) : node, spec, applied);
  });
  const std::lock_guard held(run.members.recording);
  record_machine(spec, marked, api);
  if (inherits) forget_inheritance(spec.name, api);
}

NotYet SetLabelsAndTaints::missing(ActionRun& run) const {
  const auto node = run.node();
  return unless(
      marked_node(node, run.machine().spec, applied_marks_of(run.machine(), run.survey)) == node,
      "its Node does not have the file's labels and taints");
}

}  // namespace kcluster
