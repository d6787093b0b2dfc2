#include "machines/commands/credentials.h"

#include <algorithm>

#include "base/error.h"
#include "host/memory_stream.h"
#include "machines/commands/timer_backup.h"
#include "observe/cluster_node.h"
#include "phases/certs/handover.h"
#include "plan/certs/rotation.h"
#include "plan/machines/credentials.h"
#include "workflow/transact.h"

namespace kcluster {
namespace {

void back_up_with_new_keys(Members& members) {
  take_timer_backup(members.file, members.survey.leader, members.fleet, members.runner);
}

class ClusterRotation {
 public:
  ClusterRotation(const RotationChoices& choices, Members& members)
      : choices_(choices), members_(members), survey_(members.survey) {
    for (const auto& name : choices.parts)
      if (name != "all") rotatable(name);
    for (const auto& name : survey_.control_planes())  // that of an interrupted run goes on
      if (members.fleet.at(name).has(kHandoverFolder / "worker.json")) survey_.leader = name;
  }

  void run(Executor& executor) {
    const FleetCommand command{
        [this](const Survey& survey) { return plan_ca_rotation(members_.file, survey, choices_); },
        [this] { read_rotation(); },
        {[this](const MachineAction& action, Maintenance&) { act(action); }}};
    executor.run(command, members_);
  }

 private:
  Remote& leader() { return members_.control_plane(); }

  /// A node that cannot follow would hold the rotation up half way. After a compromise the API may
  /// be down already, and no node must stand in the way.
  void read_rotation() {
    const bool is_first = survey_.performed.empty();
    if (is_first && choices_.compromised) return;
    survey_.rotation = leader().query(node_command::rotation_status()).at("rotation");
    if (!is_first) return;
    const auto& parts = choices_.parts;
    if (survey_.rotation.is_null() && (parts.empty() || choices_.rollback))
      throw Error("no CA rotation is under way",
                  "to begin one: " + members_.file.command("certs rotate-ca all"), Exit::usage);
    if (std::ranges::count(parts, "all") + std::ranges::count(parts, "cluster") == 0) return;
    members_.fleet.require_no_failure();
    for (const auto& node : node_names(members_.api())) require_listed(node, members_.file);
  }

  void act(const MachineAction& action) {
    using Kind = MachineAction::Kind;
    if (action.kind == Kind::backup) return back_up_with_new_keys(members_);
    if (action.kind == Kind::begin_compromised) return begin_compromised(action);
    if (action.kind == Kind::take_over_keys)
      return take_over(action, handover(survey_.machine(action.machine).spec.control_plane));
    if (action.machine == survey_.leader) return leader().end_step();
    if (pending_keys_) take_over(action, *pending_keys_);
  }

  Secret handover(bool for_control_plane) {
    return Secret(leader().read(kHandoverFolder /
                                (for_control_plane ? "control-plane.json" : "worker.json")));
  }

  /// The file waits in a directory that ends with the connection.
  void take_over(const MachineAction& action, const Secret& keys) {
    auto& remote = members_.fleet.at(action.machine);
    const auto path = remote.spool() / "handover.json";
    remote.upload(MemoryBytes(keys.reveal()), path);
    remote.step(action.summary, node_command::follow_rotation(choices_, path));
  }

  /// The leader's step goes on, and waits for the other control planes.
  void begin_compromised(const MachineAction& action) {
    leader().begin_step("replace the CAs", action.command.value());
    const auto missing = [&]() -> std::optional<std::string> {
      if (leader().has(kPendingHandover)) pending_keys_ = handover(true);
      if (pending_keys_ || !leader().is_step_running()) return std::nullopt;
      return survey_.leader + " has not made them yet";
    };
    members_.here.clock.await("the new keys", std::chrono::minutes(10), missing);
  }

  const RotationChoices& choices_;
  Members& members_;
  Survey& survey_;
  std::optional<Secret> pending_keys_;
};

}  // namespace

void renew_cluster_certificates(const std::vector<std::string>& arguments, Executor& executor,
                                Members& members) {
  executor.run(
      {[&](const Survey& survey) { return plan_renewal(members.file, survey, arguments); }},
      members);
}

void recover_certificates(Executor& executor, Members& members) {
  const auto plan = [&](const Survey& survey) {
    return plan_certificate_recovery(members.file, survey);
  };
  const auto recover_worker = [&](const MachineAction& action, Maintenance&) {
    const auto& spec = members.survey.machine(action.machine).spec;
    const auto command =
        node_command::recover_worker(members.file, spec, members.invitation(false));
    members.fleet.at(spec).step(action.summary, command);
  };
  // A control plane also creates a token, for the command that it prints for the workers.
  const auto withdraw = [&] {
    if (!members.runner.dry_run()) members.withdraw_invitations();
  };
  transact([&] { executor.run({.plan = plan, .handlers = {recover_worker}}, members); }, withdraw);
  withdraw();
}

void rotate_cluster_cas(const RotationChoices& choices, Executor& executor, Members& members) {
  ClusterRotation(choices, members).run(executor);
}

void change_cluster_encryption(const std::string& change, const std::string& provider,
                               Executor& executor, Members& members) {
  const auto plan = [&](const Survey& survey) {
    return plan_encryption(members.file, survey, change, provider);
  };
  const auto back_up = [&](const MachineAction&, Maintenance&) { back_up_with_new_keys(members); };
  executor.run({.plan = plan, .handlers = {back_up}}, members);
}

}  // namespace kcluster
