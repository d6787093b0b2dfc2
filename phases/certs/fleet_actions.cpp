#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "host/await.h"
#include "host/memory_stream.h"
#include "kubernetes/paths.h"
#include "machines/executor/action_run.h"
#include "node/drain.h"
#include "phases/certs/closing.h"
#include "phases/certs/handover.h"
#include "phases/certs/plan/fleet.h"
#include "phases/certs/plan/timers.h"

namespace kcluster {
namespace {

Secret handover_from(Remote& leader, bool for_control_plane) {
  return Secret(
      leader.read(kHandoverFolder / (for_control_plane ? "control-plane.json" : "worker.json")));
}

/// The file waits in a directory that ends with the connection.
void follow_with_keys(const Secret& keys, const RotationChoices& choices, ActionRun& run) {
  const auto path = run.remote().spool() / "handover.json";
  run.remote().upload(MemoryBytes(keys.reveal()), path);
  run.step(node_command::follow_rotation(choices, path));
}

Json rotation_now(ActionRun& run) {
  return value_in(run.members.control_plane().query(node_command::rotation_status()), "/rotation");
}

NotYet still_pending(const std::string& stage, ActionRun& run) {
  const auto rotation = rotation_now(run);
  return unless(
      string_in(rotation, "/stage") != stage ||
          std::ranges::count(list_in(rotation, "/pending"), Json(run.action.machine)) == 0,
      "the cluster still waits for it to apply stage " + stage);
}

/// On a single node, one step may begin and end a rotation; then only the keys show it.
Json state_of_rotation(ActionRun& run) {
  Json state{{"rotation", rotation_now(run)}};
  const Path directory = run.file.config.cluster.certificates_dir;
  for (const auto* name : {"ca.crt", "etcd/ca.crt", "front-proxy-ca.crt", "sa.pub"})
    state[name] = run.remote().read(directory / name);
  return state;
}

/// A rotation keeps track of its nodes by their Nodes. A machine without one would miss a stage,
/// and its etcd member would no longer be trusted.
void require_all_nodes(ActionRun& run) {
  std::set<std::string> registered;
  const auto nodes = attempt([&] { return Client(run.remote().api()).list("/api/v1/nodes"); });
  if (!nodes) return;  // the command itself says what is wrong with the API
  for (const auto& node : *nodes) registered.insert(string_in(node, "/metadata/name"));
  for (const auto& machine : run.survey.machines)
    if (machine.is_member() && !registered.contains(machine.facts->node))
      throw deleted_node_error(machine.facts->node);
}

}  // namespace

NotYet RenewCertificates::missing(ActionRun& run) const {
  if (!run.output.is_object()) return "it has printed no result";
  return unrenewed_certificate(run.output, run.remote());
}

void RecoverWorker::run(ActionRun& run) const {
  run.step(
      node_command::recover_worker(run.file, run.machine().spec, run.members.invitation(false)));
}

NotYet RecoverWorker::missing(ActionRun& run) const {
  const auto status = run.remote().query(node_command::status());
  for (const auto& each : list_in(status, "/certificates"))
    if (const auto file = string_in(each, "/file");
        value_in(each, "/secondsLeft") < 0 && !file.ends_with("/kubelet.crt") &&
        file.find("kubelet-server") ==
            std::string::npos)  // it serves with those, and needs neither
      return file + " is still expired";
  return unless(run.remote().api()->get("/api/v1/nodes/" + run.action.machine).ok(),
                "the API server does not accept its kubelet's credentials");
}

void LeadRotation::run(ActionRun& run) const {
  require_all_nodes(run);
  run.before = state_of_rotation(run);
  RunsCommand::run(run);
}

NotYet LeadRotation::missing(ActionRun& run) const {
  return unless(state_of_rotation(run) != run.before, "the rotation has not moved on");
}

NotYet FollowRotation::missing(ActionRun& run) const { return still_pending(stage, run); }

void CreateNewCas::run(ActionRun& run) const {
  run.remote().begin_step("replace the CAs", command);
}

/// If the step has ended already, the next action reports how.
NotYet CreateNewCas::missing(ActionRun& run) const {
  auto& leader = run.remote();
  if (leader.has(kPendingHandover)) *keys = handover_from(leader, true);
  return unless(keys->has_value() || !leader.is_step_running(), "it has not made the new keys");
}

void ReplaceCas::run(ActionRun& run) const {
  if (run.action.machine == run.survey.leader) return run.remote().end_step();
  if (const auto& pending = *keys) follow_with_keys(*pending, choices, run);
}

/// Without the keys, a follower gets its turn in the next plan.
NotYet ReplaceCas::missing(ActionRun& run) const {
  if (run.action.machine != run.survey.leader && !keys->has_value()) return std::nullopt;
  return unless(run.remote().api()->get("/readyz").ok(), "its API server is not ready");
}

void TakeOverKeys::run(ActionRun& run) const {
  follow_with_keys(handover_from(run.members.control_plane(), run.machine().spec.control_plane),
                   choices, run);
}

NotYet TakeOverKeys::missing(ActionRun& run) const { return still_pending(stage, run); }

/// A kubelet makes its request a moment after it has registered.
void ApproveNewKubelets::run(ActionRun& run) const {
  constexpr Seconds kRequest{5};
  const auto certificate = Path(paths::kubelet_pki) / "kubelet-server-current.pem";
  auto& fleet = run.members.fleet;
  auto waiting = run.plan.newcomers.awaited;
  run.has_changed = false;
  try_await(run.members.here.clock, "the kubelets' requests", kRequest, [&] {
    run.remote().run(node_command::approve_serving());
    std::erase_if(waiting, [&](const std::string& name) {
      return fleet.failure(name) || fleet.at(name).has(certificate);
    });
    return unless(waiting.empty(), "some have no certificate yet");
  });
}

NotYet SetCertificateTimer::missing(ActionRun& run) const {
  const bool is_there = std::ranges::count(run.remote().facts().timers, timer) > 0;
  return unless(is_there == is_wanted, timer + (is_there ? " is still there" : " is missing"));
}

}  // namespace kcluster
