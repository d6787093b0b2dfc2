#include "machines/executor/action_run.h"

#include <algorithm>
#include "base/attempt.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "node/endpoint/api_balancer.h"
#include "phases/reconfigure/plan/fleet.h"
#include "phases/reconfigure/send_files.h"
#include "plan/machines/differences.h"
#include "plan/machines/file_sets.h"
#include "workloads/kube_proxy.h"

namespace kcluster {

void MoveNode::run(ActionRun& run) const {
  run.step(node_command::move_node(run.machine().spec.address));
}

NotYet MoveNode::missing(ActionRun& run) const {
  const auto& name = run.action.machine;
  return unless(!needs_move(run.file, {.nodes = {{name, run.node()}}}, run.machine()),
                "its Node still has the old address");
}

void ApplySettings::run(ActionRun& run) const {
  const auto apply = [&] {
    const auto files = send_files_for_reconfigure(run.file, run.machine(), run.remote());
    run.step(run.action.machine == run.survey.leader
                 ? node_command::apply_settings(run.file, files, run.survey.stale_settings)
                 : node_command::follow_settings(files));
  };
  run.action.drains ? apply() : run.maintenance.keep_workloads(run.action.machine, apply);
}

NotYet ApplySettings::missing(ActionRun& run) const {
  const auto& name = run.action.machine;
  auto& remote = run.remote();
  if (run.machine().due_file_sets.contains(kFilesSet) &&
      has_due_files(run.file, run.machine(), remote))
    return "its files are not those of the file";
  if (name == run.survey.leader &&
      (!run.survey.settings.empty() || run.survey.node_settings.contains(name))) {
    const auto left =
        remote.query(node_command::plan_settings(run.file, "", run.survey.stale_settings));
    if (!left.at("settings").empty()) return "the cluster has not stored the settings";
    if (value_in(left, "/nodeSettings").contains(name)) return "it does not run with the settings";
  }
  const auto behind = value_in(remote.query(node_command::settings_status()), "/behind");
  return unless(behind.is_array() &&
                    std::ranges::none_of(
                        behind, [&](const Json& each) { return string_in(each, "/node") == name; }),
                "it does not run with the cluster's settings");
}

void SetEndpoint::run(ActionRun& run) const {
  const auto reaches_api = [&] { return run.remote().api()->get("/livez"); };
  if (run.file.has_api_balancer() && !run.machine().spec.control_plane && !attempt(reaches_api)) {
    run.step(node_command::install_api_balancer(running_api_servers(run.file, run.survey)));
    run.step(node_command::follow_cluster(api_balancer::endpoint));
  }
  run.step(node_command::set_endpoint(run.file, run.machine().spec));
}

NotYet SetEndpoint::missing(ActionRun& run) const {
  const auto server = run.remote().facts().server;
  return unless(server == "https://" + run.file.endpoint(), "it still uses " + server);
}

void FollowControlPlane::run(ActionRun& run) const {
  run.step(node_command::follow_cluster(std::string(url_endpoint(server))));
}

NotYet FollowControlPlane::missing(ActionRun& run) const {
  const auto present = run.remote().facts().server;
  return unless(present == server, "it still uses " + present);
}

void PointKubeProxy::run(ActionRun& run) const {
  SetEndpoint().run(run);
  RollOutKubeProxy().run(run);
}

NotYet PointKubeProxy::missing(ActionRun& run) const {
  if (const auto server = kube_proxy_server(run.members.api()); server != api_balancer::url)
    return "kube-proxy's ConfigMap still names " + server.value_or("no server");
  return RollOutKubeProxy().missing(run);
}

void RollOutKubeProxy::run(ActionRun& run) const { run.maintenance.roll_out_kube_proxy(); }

NotYet RollOutKubeProxy::missing(ActionRun& run) const {
  const auto outdated = observe_kube_proxy(run.members.api()).outdated;
  return outdated.empty() ? NotYet() : outdated.front().node + " still runs its old kube-proxy";
}

}  // namespace kcluster
