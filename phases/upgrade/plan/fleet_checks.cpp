#include "phases/upgrade/plan/fleet_checks.h"

#include <algorithm>
#include <set>

#include "base/json_in.h"
#include "phases/reconfigure/plan/fleet.h"
#include "phases/upgrade/plan/fleet.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

/// The checks that may fail now, and yet pass once the earlier actions of the plan have run.
struct Excuses {
  std::set<std::string> fixed;  ///< they are known to pass then, so nothing is said of them
  std::set<std::string> open;   ///< their errors are warnings, and the step checks them again

  void leave_health_open() {
    open.insert({"ControlPlaneNodesReady", "ComponentHealth", "EtcdHealth", "AdmissionWebhooks"});
  }
  std::vector<std::string> all() const {
    std::vector<std::string> checks(fixed.begin(), fixed.end());
    checks.insert(checks.end(), open.begin(), open.end());
    return checks;
  }
};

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
    const auto is_unfinished = [](const SeenMachine& each) {
      return each.spec.control_plane && each.is_member() && is_upgrade(each.facts->unfinished);
    };
    if (std::ranges::any_of(survey_.machines, is_unfinished)) return;
    check_cluster();
    check_nodes();
  }

 private:
  /// What this machine's repairs, downloads, files and settings put right.
  Excuses excuses_of(const SeenMachine& machine) const {
    Excuses excuses;
    if (machine.due_file_sets.contains(kFilesSet))
      excuses.fixed = {"RemovedFlags", "FeatureGates", "StaticPodReferences"};
    auto kubelet = file_.config.kubelet;
    kubelet.merge_patch(machine.spec.kubelet);
    if (value_in(kubelet, "/failCgroupV1") == false) excuses.fixed.emplace("CgroupV1");
    if (file_.pulls_images() || !file_.bundle.empty()) excuses.fixed.emplace("ImagePull");
    if (awaits_repair(machine)) {
      excuses.fixed.emplace(kRestartCheck);
      excuses.open = {"SystemVerification", "ContainerRuntimeVersion", "SandboxImage"};
    }
    return excuses;
  }

  /// Patches that only come with this run cannot be read yet.
  MachinesFile file_for(const SeenMachine& machine) const {
    auto file = file_;
    auto& patches = file.config.init.patches_directory;
    const auto due = machine.due_file_sets.find(kFilesSet);
    if (due != machine.due_file_sets.end() &&
        std::ranges::any_of(due->second.paths,
                            [&](const std::string& path) { return path.starts_with(patches); }))
      patches.clear();
    return file;
  }

  void excuse(const FleetStage& stage, const MachineAction& action, Excuses& excuses) const {
    if (action.work.as<UpgradeEtcd>() != nullptr) {
      excuses.fixed.emplace("EtcdVersionSkew");
    } else if (action.work.as<ApplySettings>() != nullptr) {
      // FleetUpgrade::faults() has judged the new settings.
      if (action.machine == survey_.leader)
        excuses.fixed.insert({"RemovedFlags", "FeatureGates", "EtcdImageTag"});
      if (!upgrade_.spans_several_minors()) excuses.leave_health_open();
    } else if (stage.disruptive || stage.removes_members) {
      excuses.fixed.insert({"KubeletVersionSkew", "VersionSkew"});
      if (!upgrade_.spans_several_minors()) excuses.leave_health_open();
    }
  }

  void check_cluster() {
    const auto& leader = survey_.machine(survey_.leader);
    if (!leader.is_member()) return;
    auto excuses = excuses_of(leader);
    for (const auto& machine : survey_.machines)
      if (machine.spec.control_plane && machine.is_member() && awaits_repair(machine))
        excuses.leave_health_open();
    for (const auto& setting : survey_.settings)
      if (string_in(setting, "/key").ends_with(".imageTag")) excuses.fixed.emplace("PinnedImages");
    for (auto& stage : plan_.stages) {
      auto& action = stage.lanes.front().front();
      if (const auto* upgrade = action.work.as<UpgradeControlPlane>();
          upgrade != nullptr && upgrade->leads) {
        action.check =
            node_command::upgrade_preflight(file_for(leader), action.version, excuses.all());
        action.warns_except = excuses.fixed;
        return;
      }
      excuse(stage, action, excuses);
    }
  }

  /// Its API server may be gone, and it has yet to get the cluster's endpoint.
  bool is_catching_up(const SeenMachine& machine) const {
    return !machine.spec.control_plane && !machine.keeps_server && !survey_.endpoint.empty() &&
           survey_.endpoint == file_.endpoint() &&
           machine.facts->server != "https://" + survey_.endpoint;
  }

  void check_node(MachineAction& action) const {
    const auto& machine = survey_.machine(action.machine);
    if (machine.facts->unfinished == Unfinished::upgrade_node) return;
    const auto excuses = excuses_of(machine);
    action.check = is_catching_up(machine) || awaits_repair(machine)
                       ? node_command::kubelet_preflight(file_, file_.version(), excuses.all())
                       : node_command::upgrade_node_preflight(file_for(machine), excuses.all());
    action.warns_except = excuses.fixed;
  }

  void check_nodes() {
    std::set<std::string> checked;
    for (auto& stage : plan_.stages)
      for (auto& lane : stage.lanes) {
        auto& action = lane.front();
        const auto* control_plane = action.work.as<UpgradeControlPlane>();
        const bool upgrades_node = action.work.as<UpgradeKubelet>() != nullptr ||
                                   (control_plane != nullptr && !control_plane->leads);
        if (upgrades_node && checked.insert(action.machine).second) check_node(action);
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
