#include "phases/encryption/plan/fleet.h"

#include <algorithm>

#include "base/json_in.h"
#include "phases/backup/plan/fleet.h"
#include "phases/encryption/plan/earlier_versions.h"

namespace kcluster {

FleetPlan plan_encryption(const MachinesFile& file, const Survey& survey, const std::string& change,
                          const std::string& provider) {
  const bool encrypts = change != "disable";
  FleetPlan plan{.summary = encrypts ? "all Secrets are encrypted with the current key\n" +
                                           std::string(kEarlierVersions)
                                     : "all Secrets are stored unencrypted"};
  const auto summary = change + " the encryption";
  const ChangeEncryption turn{{node_command::change_encryption(change, provider)}, change};
  if (survey.performed.empty()) {
    for (const auto& name : survey.control_planes())
      plan.add(step_alone(checked_by_dry_run(name, summary, turn), true));
    if (plan.stages.size() > 1)
      plan.remarks.emplace_back(survey.leader, "the control planes take several turns each");
    if (encrypts)
      plan.remarks.emplace_back(survey.leader,
                                "at the end: compact etcd, and defragment its members in turn");
  } else if (const auto& last = survey.performed.back().output;
             value_in(last, "/encryption/finished") != true) {
    const auto next = string_in(last, "/encryption/nodes/0");
    require_listed(next, file);
    plan.add(step_alone({next, summary, turn}, true));
  }
  add_backup_of_new_keys(file, survey, plan);
  return plan;
}

void add_encryption_change(const Survey& survey, FleetPlan& plan) {
  const auto& change = survey.encryption_change;
  if (change.empty()) return;
  auto names = survey.control_planes();
  std::erase_if(names, [&](const std::string& name) { return !survey.machine(name).is_member(); });
  const bool comes_first = plan.stages.empty();  // else an earlier step may remove an obstacle
  const auto command = node_command::change_encryption(change, "");
  for (const auto& name : names)
    plan.add(step_alone(
        {.machine = name,
         .summary = change == "enable" ? "encrypt the Secrets, and defragment etcd"
                                       : "store the Secrets UNENCRYPTED",
         .work = ChangeEncryption{{command}, change, name == names.back()},
         .restarts = "kube-apiserver",
         .check = comes_first ? std::optional(node_command::dry_run(command)) : std::nullopt}));
}

}  // namespace kcluster
