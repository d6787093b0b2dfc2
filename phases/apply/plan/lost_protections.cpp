#include "phases/apply/plan/lost_protections.h"

#include <algorithm>

#include "base/json_in.h"
#include "phases/backup/plan/fleet.h"
#include "phases/certs/plan/timers.h"
#include "phases/monitor/plan/fleet.h"
#include "phases/network/plan/fleet.h"
#include "phases/volumes/plan/fleet.h"

namespace kcluster {
namespace {

bool removes_setting(const std::string& key, const Survey& survey) {
  const auto is_among = [&](const Json& changes) {
    return std::ranges::any_of(changes, [&](const Json& each) {
      return string_in(each, "/key") == key && value_in(each, "/to").is_null();
    });
  };
  return is_among(survey.settings) || std::ranges::any_of(survey.node_settings, is_among);
}

/// "": it ends none.
const char* protection_ended_by(const MachineAction& action, const MachinesFile& file,
                                const Survey& survey) {
  const auto& work = action.work;
  if (work.as<RemoveBackupTimer>() != nullptr) return "the scheduled backups";
  if (const auto* firewall = work.as<SwitchFirewall>(); firewall != nullptr && !firewall->on)
    return "the NetworkPolicies";
  if (const auto* timer = work.as<SetCertificateTimer>(); timer != nullptr && !timer->is_wanted)
    return "the renewal of certificates";
  if (const auto* timer = work.as<SetVolumeTimer>();
      timer != nullptr && !timer->is_wanted && file.addon_by_name("local-path") != nullptr)
    return "the delay before deleted volumes are erased";
  if (work.as<SetMonitor>() != nullptr && !file.notify &&
      !survey.machine(action.machine).facts->monitor.empty())
    return file.monitors == false ? "the monitor" : "the notifications";
  return "";
}

}  // namespace

std::vector<std::string> lost_protections(const FleetPlan& plan, const MachinesFile& file,
                                          const Survey& survey) {
  std::vector<std::string> lost;
  const auto removes_flag = [&](const std::string& flag) {
    return removes_setting("apiServer.extraArgs." + flag, survey);
  };
  if (removes_flag("profiling") && removes_flag("tls-cipher-suites"))
    lost.emplace_back("the hardened profile");
  if (removes_flag("audit-log-path")) lost.emplace_back("the audit log");
  if (survey.encryption_change == "disable" || removes_flag("encryption-provider-config"))
    lost.emplace_back("the encryption of Secrets");
  for (const auto& action : plan.actions())
    if (const std::string ended = protection_ended_by(action, file, survey);
        !ended.empty() && std::ranges::count(lost, ended) == 0)
      lost.push_back(ended);
  return lost;
}

}  // namespace kcluster
