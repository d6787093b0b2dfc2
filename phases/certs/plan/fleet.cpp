#include "phases/certs/plan/fleet.h"

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "phases/backup/plan/fleet.h"

namespace kcluster {
namespace {

class RotationPlanner {
 public:
  RotationPlanner(const MachinesFile& file, const Survey& survey, const Json& rotation,
                  const RotationChoices& choices)
      : file_(file), survey_(survey), rotation_(rotation), choices_(choices), onward_(choices) {
    onward_.compromised = false;
    auto parts = choices.parts;
    for (const auto& part : list_in(rotation, "/parts")) parts.push_back(string_in(part, ""));
    involved_ = survey.control_planes();
    if (std::ranges::count(parts, "all") + std::ranges::count(parts, "cluster") > 0)
      std::ranges::copy(survey.workers(), std::back_inserter(involved_));
  }

  FleetPlan plan() {
    const bool begins = survey_.performed.empty() &&
                        (choices_.compromised || rotation_.is_null() ||
                         (choices_.rollback && value_in(rotation_, "/rollback") != true));
    if (begins)
      choices_.compromised ? begin_compromised() : begin();
    else if (!rotation_.is_null())
      from_stage(string_in(rotation_, "/stage"), rotation_.at("pending"));
    const bool backed_up = add_backup_of_new_keys(file_, survey_, plan_);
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
    plan_.add(step_alone(checked_by_dry_run(
        survey_.leader, choices_.rollback ? "begin the rollback" : "begin the rotation",
        LeadRotation{{node_command::lead_rotation(choices_)}})));
    plan_again();
    const bool signs = string_in(rotation_, "/stage") == "sign";
    from_stage(!choices_.rollback ? "trust" : signs ? "sign" : "drop", followers());
  }

  /// With a new etcd CA the first control plane becomes healthy only once most others have it, too.
  void begin_compromised() {
    const auto keys = std::make_shared<std::optional<Secret>>();
    plan_.add(step_alone({.machine = survey_.leader,
                          .summary = "create the new CAs",
                          .work = CreateNewCas{node_command::lead_rotation(choices_), keys},
                          .patience = std::chrono::minutes(10)}));
    FleetStage together{.essential = true};
    for (const auto& name : survey_.control_planes())
      together.lanes.push_back({{name, "replace the CAs", ReplaceCas{choices_, keys}}});
    plan_.add(together);
    plan_again();
    from_stage("drop", involved_);
  }

  void from_stage(const std::string& stage, const Names& pending) {
    const bool compromised = value_in(rotation_, "/compromised") == true;
    FleetStage following{.essential = true};
    for (const auto& name : pending) {
      require_listed(name, file_);
      MachineAction action{name, "apply stage " + stage,
                           FollowRotation{{node_command::follow_rotation(choices_)}, stage}};
      if (compromised && name != survey_.leader) action.work = TakeOverKeys{choices_, stage};
      following.lanes.push_back({action});
    }
    plan_.add_rolling(following, survey_, "100%");
    if (!pending.empty()) plan_again();
    plan_.add(step_alone({survey_.leader, "continue after stage " + stage,
                          LeadRotation{{node_command::lead_rotation(onward_)}}}));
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
  const Json& rotation_;
  const RotationChoices& choices_;
  RotationChoices onward_;  ///< for the leader's steps after the first
  Names involved_;          ///< the leader first
  FleetPlan plan_;
};

}  // namespace

FleetPlan plan_renewal(const MachinesFile& file, const Survey& survey,
                       const std::vector<std::string>& arguments) {
  FleetPlan plan;
  for (const auto& name : survey.control_planes())
    plan.add(step_alone(
        checked_by_dry_run(name, "renew the certificates",
                           RenewCertificates{{node_command::renew_certificates(arguments)}})));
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
    plan.add(step_alone(checked_by_dry_run(name, kSummary,
                                           RenewCertificates{{node_command::recover_control_plane(
                                               file, survey.machine(name).spec)}})));
  }
  if (plan.stages.empty())
    plan.stages.push_back({.essential = true, .refreshes_kubeconfig = true});
  else
    plan.stages.back().plans_again = true;
  FleetStage workers{.essential = true};
  for (const auto& name : survey.workers())
    workers.lanes.push_back({{name, kSummary, RecoverWorker()}});
  plan.add(workers);
  return plan;
}

FleetPlan plan_ca_rotation(const MachinesFile& file, const Survey& survey, const Json& rotation,
                           const RotationChoices& choices) {
  return RotationPlanner(file, survey, rotation, choices).plan();
}

}  // namespace kcluster
