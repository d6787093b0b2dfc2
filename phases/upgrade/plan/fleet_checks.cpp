#include "phases/upgrade/plan/fleet_checks.h"

#include <algorithm>
#include <set>

#include "base/json_in.h"
#include "phases/reconfigure/plan/fleet.h"
#include "phases/upgrade/plan/fleet.h"
#include "plan/machines/file_sets.h"
#include "plan/pods/manual_changes.h"

namespace kcluster {
namespace {

/// The repairs come first. Until then a preflight would fail, so it is left to its turn.
bool awaits_repair(const SeenMachine& machine) {
  const auto& services = machine.facts->services;
  const auto is_down = [](const ServiceFault& fault) {
    return !fault.unit.active && fault.service->kind <= Service::Kind::kubelet;
  };
  return !restart_obstacles(services, RestartOf::kubelet).empty() ||
         std::ranges::any_of(service_faults(services), is_down);
}

class CheckPlanner {
 public:
  CheckPlanner(const MachinesFile& file, const Survey& survey, const FleetUpgrade& upgrade,
               FleetPlan& plan)
      : file_(file), survey_(survey), upgrade_(upgrade), plan_(plan) {}

  void plan() {
    auto members = reached_machines(survey_);
    std::erase_if(members, [](const SeenMachine* each) { return !each->is_member(); });
    const auto is_unfinished = [](const SeenMachine* each) {
      return each->spec.control_plane && each->facts->unfinished.starts_with("upgrade");
    };
    if (std::ranges::any_of(members, is_unfinished)) return;
    const auto is_impaired = [](const SeenMachine* each) {
      return each->spec.control_plane && awaits_repair(*each);
    };
    if (std::ranges::none_of(members, is_impaired)) check_cluster();
    if (upgrade_.changes_minor()) check_kubelets();
  }

 private:
  /// The checks whose errors this machine's new settings may put right.
  std::vector<std::string> fixed_by_settings(const SeenMachine& machine) const {
    std::vector<std::string> checks;
    if (machine.due_file_sets.contains(kFilesSet))
      checks = {"RemovedFlags", "FeatureGates", "StaticPodReferences"};
    auto kubelet = file_.config.kubelet;
    kubelet.merge_patch(machine.spec.kubelet);
    if (value_in(kubelet, "/failCgroupV1") == false) checks.emplace_back("CgroupV1");
    return checks;
  }

  /// An earlier action may change what the preflight of a single step finds, so it is then left to
  /// its turn. A longer path is always checked, less what those actions are known to put right.
  void check_cluster() {
    auto fixed = fixed_by_settings(survey_.machine(survey_.leader));
    for (auto& stage : plan_.stages) {
      auto& action = stage.lanes.front().front();
      if (const auto* upgrade = action.work.as<UpgradeControlPlane>();
          upgrade != nullptr && upgrade->leads) {
        action.check = node_command::upgrade_preflight(file_, action.version, fixed);
        action.early_warnings = {kLostChanges, "PodNetworkVersion"};
        return;
      }
      if (action.work.as<UpgradeEtcd>() != nullptr) {
        fixed.emplace_back("EtcdVersionSkew");
      } else if (stage.disruptive || stage.removes_members) {
        if (!upgrade_.spans_several_minors()) return;
        fixed.insert(fixed.end(), {"KubeletVersionSkew", "VersionSkew"});
        // FleetUpgrade::faults() has judged the new settings.
        if (action.work.as<ApplySettings>() != nullptr && action.machine == survey_.leader)
          fixed.insert(fixed.end(), {"RemovedFlags", "FeatureGates", "EtcdImageTag"});
      }
    }
  }

  /// Its API server may be gone, and its preflight cannot run before it has the cluster's endpoint.
  bool is_catching_up(const SeenMachine& machine) const {
    return !machine.spec.control_plane && !survey_.endpoint.empty() &&
           survey_.endpoint == file_.endpoint() &&
           machine.facts->server != "https://" + survey_.endpoint;
  }

  void check_kubelets() {
    std::set<std::string> checked;
    for (auto& stage : plan_.stages)
      for (auto& lane : stage.lanes)
        if (auto& action = lane.front();
            action.work.as<UpgradeKubelet>() != nullptr && checked.insert(action.machine).second &&
            survey_.machine(action.machine).facts->unfinished != "upgrade node" &&
            !is_catching_up(survey_.machine(action.machine)) &&
            !awaits_repair(survey_.machine(action.machine))) {
          action.check = node_command::upgrade_node_preflight(
              file_, fixed_by_settings(survey_.machine(action.machine)));
          action.early_warnings = {kLostChanges};
        }
  }

  const MachinesFile& file_;
  const Survey& survey_;
  const FleetUpgrade& upgrade_;
  FleetPlan& plan_;
};

}  // namespace

void add_upgrade_checks(const MachinesFile& file, const Survey& survey, const FleetUpgrade& upgrade,
                        FleetPlan& plan) {
  CheckPlanner(file, survey, upgrade, plan).plan();
}

}  // namespace kcluster
