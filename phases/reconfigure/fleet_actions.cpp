#include "machines/executor/action_run.h"
#include "phases/reconfigure/plan/fleet.h"
#include "phases/reconfigure/send_files.h"

namespace kcluster {

void MoveNode::run(ActionRun& run) const {
  run.step(node_command::move_node(run.machine().spec.address));
}

void ApplySettings::run(ActionRun& run) const {
  const auto apply = [&] {
    const auto files = send_files_for_reconfigure(run.file, run.machine(), run.remote());
    run.step(run.action.machine == run.survey.leader ? node_command::apply_settings(run.file, files)
                                                     : node_command::follow_settings(files));
  };
  run.action.drains ? apply() : run.maintenance.keep_workloads(run.action.machine, apply);
}

void SetEndpoint::run(ActionRun& run) const {
  run.step(node_command::set_endpoint(run.file, run.machine().spec));
}

}  // namespace kcluster
