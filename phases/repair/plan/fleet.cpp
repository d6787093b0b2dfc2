#include "phases/repair/plan/fleet.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "phases/setup/plan/fleet.h"
#include "plan/machines/differences.h"

namespace kcluster {
namespace {

using ServiceKind = Service::Kind;
using FaultKind = ServiceFault::Kind;

bool may_repair(const SeenMachine& machine) {
  return machine.is_member() && !machine.facts->services.is_paused &&
         (machine.facts->restore.empty() || machine.facts->restore_finished);
}

bool has_lost_package(const ServiceFault& fault) {
  return fault.kind == FaultKind::no_program && fault.unit.lost_program == fault.service->program;
}

bool has_lost_kcluster(const ServiceFault& fault) {
  return fault.kind == FaultKind::no_program && !has_lost_package(fault) &&
         fault.unit.name.starts_with("kcluster-");
}

bool is_backup_timer(const ServiceFault& fault) {
  return fault.unit.name == "kcluster-etcd-backup.timer" ||
         fault.unit.name == "kcluster-etcd-changes.timer";
}

bool is_being_removed(const ServiceFault& fault, const MachinesFile& file) {
  const auto timer = Path(fault.unit.name).stem();
  return (timer == certs_renew_timer && file.renews_certificates == false) ||
         (timer == monitor_timer && file.monitors == false);
}

/// The version that the node last ran, so that a repair is no upgrade.
std::string last_kubelet(const SeenMachine& machine, const Survey& survey) {
  const auto node = survey.nodes.find(machine.spec.name);
  const auto version =
      node == survey.nodes.end()
          ? std::nullopt
          : Version::parse(string_in(node->second, "/status/nodeInfo/kubeletVersion"));
  return version ? version->text() : machine.facts->control_plane;
}

std::optional<NodeCommand> install_command(const ServiceFault& fault, const SeenMachine& machine) {
  const auto kind = fault.service->kind;
  if (kind == ServiceKind::api_balancer)
    return node_command::install_api_balancer(machine.facts->balanced_servers);
  if (fault.kind != FaultKind::no_unit && fault.kind != FaultKind::masked_unit &&
      !fault.unit.crashing)
    return std::nullopt;
  if (kind == ServiceKind::pod_network) return node_command::install_pod_network();
  if (kind == ServiceKind::virtual_ip) return NodeCommand{{"virtual-ip", "sync"}};
  return std::nullopt;
}

std::string repair_summary(const RepairService& repair) {
  const auto& fault = repair.fault;
  const auto title = fault.service->title;
  if (!repair.kubelet_version.empty()) return "reinstall the kubelet " + repair.kubelet_version;
  if (has_lost_kcluster(fault))
    return fmt::format("restore {} for {}", fault.unit.lost_program, title);
  if (fault.kind == FaultKind::no_unit) return fmt::format("reinstall {}", title);
  if (fault.kind == FaultKind::masked_unit) return fmt::format("unmask {}", title);
  if (fault.kind == FaultKind::stopped && fault.unit.crashing)
    return fmt::format("{} {}, which keeps crashing", repair.install ? "reinstall" : "restart",
                       title);
  if (fault.unit.file_state == "enabled") return fmt::format("start {}", title);
  return fmt::format("enable {}{}", repair.starts ? "and start " : "", title);
}

std::optional<MachineAction> repair_of(const ServiceFault& fault, const SeenMachine& machine,
                                       const MachinesFile& file, const Survey& survey) {
  if (!is_repairable(fault, machine, file)) return std::nullopt;
  if (is_backup_timer(fault) && machine.backup_due) return std::nullopt;  // it is installed anew
  const auto kind = fault.service->kind;
  const bool is_kubelet = kind == ServiceKind::kubelet;
  const bool awaits_certificate = is_kubelet && !machine.facts->services.credentials_fault.empty();
  if (awaits_certificate && fault.kind == FaultKind::stopped) return std::nullopt;
  RepairService repair{fault, !fault.unit.active && !awaits_certificate,
                       install_command(fault, machine)};
  if (has_lost_package(fault) && is_kubelet) {
    repair.kubelet_version = last_kubelet(machine, survey);
    if (repair.kubelet_version.empty()) repair.kubelet_version = survey.version;
  } else if (has_lost_package(fault) && fault.unit.active && fault.unit.file_state == "enabled") {
    return std::nullopt;  // the set-up brings all that it lacks
  }
  return MachineAction{.machine = machine.spec.name,
                       .summary = repair_summary(repair),
                       .work = repair,
                       .is_optional = kind == ServiceKind::timer};
}

bool is_down(ServiceKind kind, const SeenMachine& machine) {
  return std::ranges::any_of(
      service_faults(machine.facts->services),
      [&](const ServiceFault& each) { return each.service->kind == kind && !each.unit.active; });
}

/// Those actions that need no API.
FleetLane repairs_up_to_kubelet(const SeenMachine& machine, const MachinesFile& file,
                                const Survey& survey) {
  auto lane = plan_repairs(machine, file, survey);
  std::erase_if(lane, [](const MachineAction& action) {
    const auto* repair = action.work.as<RepairService>();
    return repair == nullptr || !repair->starts ||
           repair->fault.service->kind > ServiceKind::kubelet;
  });
  return lane;
}

}  // namespace

bool is_repairable(const ServiceFault& fault, const SeenMachine& machine,
                   const MachinesFile& file) {
  if (!may_repair(machine)) return false;
  if (is_backup_timer(fault) && !file.backup) return false;  // the user has installed it by hand
  if (is_being_removed(fault, file)) return false;
  if (fault.service->kind == ServiceKind::pod_network && fault.kind == FaultKind::no_unit)
    return file.has_bridge();
  return fault.kind != FaultKind::no_program || has_lost_kcluster(fault) ||
         (has_lost_package(fault) && file.install_packages);
}

FleetLane plan_repairs(const SeenMachine& machine, const MachinesFile& file, const Survey& survey) {
  if (!may_repair(machine)) return {};
  FleetLane lane;
  for (const auto& fault : service_faults(machine.facts->services))
    if (auto action = repair_of(fault, machine, file, survey)) lane.push_back(*std::move(action));
  if (machine.facts->services.credentials_fault.empty()) return lane;
  // The pod network's service and the timers use the kubelet's credentials, too.
  const auto later = std::ranges::find_if(lane, [](const MachineAction& action) {
    return action.work.as<RepairService>()->fault.service->kind > ServiceKind::kubelet;
  });
  lane.insert(later, {machine.spec.name, "renew the kubelet's certificate",
                      RenewKubeletCertificate(), "kubelet"});
  return lane;
}

void add_repairs(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  plan.add_for_each({}, survey,
                    [&](const SeenMachine& each) { return plan_repairs(each, file, survey); });
}

std::vector<Finding> repair_faults(const MachinesFile& file, const Survey& survey) {
  std::vector<Finding> faults;
  for (const auto& machine : survey.machines) {
    if (!may_repair(machine)) continue;
    const auto named_elsewhere = missing_packages(file, machine);
    for (const auto& fault : service_faults(machine.facts->services))
      if (fault.kind == FaultKind::no_program && fault.service->kind != ServiceKind::timer &&
          !is_repairable(fault, machine, file) &&
          std::ranges::count(named_elsewhere, fault.service->package) == 0)
        faults.push_back(machine_fault(machine.spec.name, fault.what, "there: " + fault.remedy()));
  }
  return faults;
}

FleetPlan plan_api_repairs(const MachinesFile& file, const Survey& survey, bool api_is_ready) {
  const auto lacks_virtual_ip = [](const SeenMachine& each) {
    return !each.spec.control_plane || !each.is_member() || is_down(ServiceKind::virtual_ip, each);
  };
  FleetPlan plan{.question = "The cluster's API cannot be reached before these repairs. Go ahead?"};
  if (api_is_ready && !is_down(ServiceKind::api_balancer, survey.machine(survey.leader)) &&
      !std::ranges::all_of(survey.machines, lacks_virtual_ip))
    return plan;
  plan.add_for_each({.essential = true}, survey, [&](const SeenMachine& each) -> FleetLane {
    const auto repairs =
        each.spec.control_plane ? repairs_up_to_kubelet(each, file, survey) : FleetLane();
    if (repairs.empty()) return {};
    auto lane = plan_setup(file, each);
    lane.insert(lane.end(), repairs.begin(), repairs.end());
    return lane;
  });
  return plan;
}

}  // namespace kcluster
