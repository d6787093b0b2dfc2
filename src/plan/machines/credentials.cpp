#include "plan/machines/credentials.h"

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/shell.h"

namespace kcluster {
namespace {

FleetStage step_alone(MachineAction action, bool plans_again = false) {
  return {.lanes = {{std::move(action)}}, .essential = true, .plans_again = plans_again};
}

MachineAction checked_by_dry_run(MachineAction action) {
  action.check = node_command::dry_run(action.command.value());
  return action;
}

/// Older backups lack the new keys. Whether there is a timer to take one.
bool add_backup(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  if (!file.backup || !has_backup_timer(survey.machine(survey.leader))) return false;
  plan.add({.lanes = {{{MachineAction::Kind::backup, survey.leader, "take a backup"}}},
            .after_all = true});
  return true;
}

class RotationPlanner {
 public:
  RotationPlanner(const MachinesFile& file, const Survey& survey, const RotationChoices& choices)
      : file_(file), survey_(survey), choices_(choices), onward_(choices) {
    onward_.compromised = false;
    auto parts = choices.parts;
    for (const auto& part : list_in(survey.rotation, "/parts"))
      parts.push_back(string_in(part, ""));
    involved_ = survey.control_planes();
    if (std::ranges::count(parts, "all") + std::ranges::count(parts, "cluster") > 0)
      std::ranges::copy(survey.workers(), std::back_inserter(involved_));
  }

  FleetPlan plan() {
    const auto& rotation = survey_.rotation;
    const bool begins = survey_.performed.empty() &&
                        (choices_.compromised || rotation.is_null() ||
                         (choices_.rollback && value_in(rotation, "/rollback") != true));
    if (begins)
      choices_.compromised ? begin_compromised() : begin();
    else if (!rotation.is_null())
      from_stage(string_in(rotation, "/stage"), rotation.at("pending"));
    const bool backed_up = add_backup(file_, survey_, plan_);
    plan_.question = question();
    plan_.summary = last_words(backed_up);
    return plan_;
  }

 private:
  using Names = std::vector<std::string>;

  Names followers() const { return {involved_.begin() + 1, involved_.end()}; }

  void plan_again() {
    plan_.stages.back().plans_again = plan_.stages.back().refreshes_kubeconfig = true;
  }

  void begin() {
    plan_.add(step_alone(checked_by_dry_run(command_action(
        survey_.leader, choices_.rollback ? "begin the rollback" : "begin the rotation",
        node_command::lead_rotation(choices_)))));
    plan_again();
    const bool signs = string_in(survey_.rotation, "/stage") == "sign";
    from_stage(!choices_.rollback ? "trust" : signs ? "sign" : "drop", followers());
  }

  /// With a new etcd CA the first control plane becomes healthy only once most others have it, too.
  void begin_compromised() {
    using Kind = MachineAction::Kind;
    plan_.add(step_alone({.kind = Kind::begin_compromised,
                          .machine = survey_.leader,
                          .summary = "create the new CAs",
                          .command = node_command::lead_rotation(choices_)}));
    FleetStage together{.essential = true};
    for (const auto& name : survey_.control_planes())
      together.lanes.push_back({{Kind::end_compromised, name, "replace the CAs"}});
    plan_.add(together);
    plan_again();
    from_stage("drop", involved_);
  }

  void from_stage(const std::string& stage, const Names& pending) {
    const bool compromised = value_in(survey_.rotation, "/compromised") == true;
    FleetStage following{.essential = true};
    for (const auto& name : pending) {
      require_listed(name, file_);
      auto action =
          command_action(name, "apply stage " + stage, node_command::follow_rotation(choices_));
      if (compromised && name != survey_.leader) action.kind = MachineAction::Kind::take_over_keys;
      following.lanes.push_back({action});
    }
    plan_.add_rolling(following, survey_, "100%");
    if (!pending.empty()) plan_again();
    plan_.add(step_alone(command_action(survey_.leader, "continue after stage " + stage,
                                        node_command::lead_rotation(onward_))));
    plan_again();
    if (stage != "drop") from_stage(stage == "trust" ? "sign" : "drop", followers());
  }

  std::string question() const {
    return std::string("Each stage restarts the control planes") +
           (involved_.size() > survey_.control_planes().size() ? " and the kubelets.\n" : ".\n") +
           (choices_.compromised
                ? "The old keys stop working at once, and the API is down for a while.\n"
                : "") +
           (choices_.ignore_workloads ? "kube-proxy and CoreDNS are restarted if they need it.\n"
                                      : "Pods that hold an old CA bundle or token are evicted.\n") +
           "Your kubeconfig is updated; others that rely on a replaced CA stop working.\nGo ahead?";
  }

  std::string last_words(bool backed_up) const {
    if (choices_.rollback) return "the rotation is rolled back";
    return "the rotation is complete; older backups contain the old keys" +
           (backed_up ? "" : ", so take a new one: " + file_.command("etcd backup")) +
           (choices_.compromised
                ? "\nreview RBAC, tokens, workloads and Secrets, which the old keys gave access to"
                : "");
  }

  const MachinesFile& file_;
  const Survey& survey_;
  const RotationChoices& choices_;
  RotationChoices onward_;  ///< for the leader's steps after the first
  Names involved_;          ///< the leader first
  FleetPlan plan_;
};

}  // namespace

bool has_backup_timer(const SeenMachine& machine) {
  return machine.facts->backup_units.find("OnCalendar=") != std::string::npos;
}

void require_listed(const std::string& node, const MachinesFile& file) {
  if (std::ranges::count(file.machines, node, &MachineSpec::name) == 0)
    throw Error("the node " + shell_word(node) + " is next, but it is not in the file",
                "add it, or remove it from the cluster: " + file.command("apply") + " --prune");
}

FleetPlan plan_renewal(const MachinesFile& file, const Survey& survey,
                       const std::vector<std::string>& arguments) {
  FleetPlan plan;
  for (const auto& name : survey.control_planes())
    plan.add(step_alone(checked_by_dry_run(command_action(
        name, "renew the certificates", node_command::renew_certificates(arguments)))));
  plan.stages.back().refreshes_kubeconfig = true;
  plan.summary =
      "every control plane is done; to see the dates: " + file.command("certs check-expiration");
  return plan;
}

/// Until most control planes are done, etcd has no leader, and those before have to run again.
FleetPlan plan_certificate_recovery(const MachinesFile& file, const Survey& survey) {
  constexpr const char* kSummary = "recover the certificates";
  FleetPlan plan{.summary = "no certificate is expired any more"};
  for (const auto& name : survey.control_planes()) {
    std::vector<bool> quorum;
    for (const auto& each : survey.performed)
      if (each.machine == name) quorum.push_back(value_in(each.output, "/quorum") != false);
    if (!quorum.empty() && quorum.back()) continue;
    if (quorum.size() > 1)
      throw Error("etcd has no leader, although every control plane has new certificates",
                  file.command("doctor"));
    plan.add(step_alone(checked_by_dry_run(command_action(
        name, kSummary, node_command::recover_control_plane(file, survey.machine(name).spec)))));
  }
  if (plan.stages.empty())
    plan.stages.push_back({.essential = true, .refreshes_kubeconfig = true});
  else
    plan.stages.back().plans_again = true;
  FleetStage workers{.essential = true};
  for (const auto& name : survey.workers())
    workers.lanes.push_back({{MachineAction::Kind::recover_worker, name, kSummary}});
  plan.add(workers);
  return plan;
}

FleetPlan plan_ca_rotation(const MachinesFile& file, const Survey& survey,
                           const RotationChoices& choices) {
  return RotationPlanner(file, survey, choices).plan();
}

FleetPlan plan_encryption(const MachinesFile& file, const Survey& survey, const std::string& change,
                          const std::string& provider) {
  FleetPlan plan{.summary = change == "disable" ? "all Secrets are stored unencrypted"
                                                : "all Secrets are encrypted with the current key"};
  const auto turn_of = [&](const std::string& name) {
    require_listed(name, file);
    return command_action(name, change + " the encryption",
                          node_command::change_encryption(change, provider));
  };
  if (survey.performed.empty()) {
    for (const auto& name : survey.control_planes())
      plan.add(step_alone(checked_by_dry_run(turn_of(name)), true));
    if (plan.stages.size() > 1)
      plan.remarks.emplace_back(survey.leader, "the control planes take several turns each");
  } else if (const auto& last = survey.performed.back().output;
             value_in(last, "/encryption/finished") != true) {
    plan.add(step_alone(turn_of(string_in(last, "/encryption/nodes/0")), true));
  }
  add_backup(file, survey, plan);
  return plan;
}

}  // namespace kcluster
