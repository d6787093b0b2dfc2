#include "kubernetes/services.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "kubernetes/api_balancer.h"
#include "kubernetes/virtual_ip.h"

namespace kcluster {
namespace {

constexpr Service kServices[] = {
    {Service::Kind::runtime, "containerd.service", "containerd"},
    {Service::Kind::runtime, "crio.service", "CRI-O"},
    {Service::Kind::api_balancer, api_balancer::unit, "the API balancer", api_balancer::haproxy,
     "haproxy", "kcluster api-balancer install CONTROL_PLANE_ADDRESS"},
    {Service::Kind::virtual_ip, virtual_ip_units::service, "the virtual IP's service",
     "/usr/sbin/keepalived", "keepalived", "kcluster virtual-ip sync"},
    {Service::Kind::kubelet, kKubeletUnit, "the kubelet", kPackagedKubelet, "kubelet"},
    {Service::Kind::pod_network, "kcluster-pod-network.service", "the pod network's service", "",
     "", "kcluster pod-network install"},
    {Service::Kind::timer, "kcluster-api-balancer-sync.timer", "the API balancer's timer"},
    {Service::Kind::timer, virtual_ip_units::sync_timer, "the virtual IP's timer"},
    {Service::Kind::timer, "kcluster-certs-approve-serving.timer", "the approval timer"},
    {Service::Kind::timer, "kcluster-expire-volumes.timer", "the timer for deleted volumes"},
    {Service::Kind::timer, "kcluster-etcd-backup.timer", "the backup timer"},
    {Service::Kind::timer, "kcluster-etcd-changes.timer", "the timer for etcd's changes"},
    {Service::Kind::timer, "kcluster-certs-renew.timer", "the renewal timer"},
    {Service::Kind::timer, "kcluster-metrics.timer", "the timer for metrics"},
    {Service::Kind::timer, "kcluster-monitor.timer", "the monitor's timer"},
};

bool is_enabled_for_boot(const SeenUnit& unit) {
  return unit.is_dependency ||
         (unit.file_state != "disabled" && unit.file_state != "enabled-runtime");
}

/// Its advice and its command.
std::pair<std::string, std::string> program_remedy(const Service& service, const SeenUnit& unit) {
  const auto start = fmt::format("systemctl enable --now {}", unit.name);
  if (unit.lost_program != service.program)
    return {fmt::format("install {} again, then start it", unit.lost_program), start};
  if (service.kind == Service::Kind::kubelet)
    return {
        "install the kubelet package in the version that `kubectl get nodes` shows, then start it",
        start};
  return {"", fmt::format("apt-get install -y --reinstall {} && {}", service.package, start)};
}

std::optional<ServiceFault> fault_of_unit(const Service& service, const SeenUnit& unit) {
  using enum ServiceFault::Kind;
  const auto fault = [&](ServiceFault::Kind kind, const std::string& what, std::string command,
                         std::string advice = {}) {
    return ServiceFault{
        &service,          kind, unit, fmt::format("{} {}", service.title, what), std::move(advice),
        std::move(command)};
  };
  const auto start = "systemctl enable --now " + unit.name;
  if (!unit.lost_program.empty()) {
    auto [advice, command] = program_remedy(service, unit);
    return fault(no_program, fmt::format("cannot start: {} is missing", unit.lost_program),
                 std::move(command), std::move(advice));
  }
  if (unit.file_state.empty())
    return fault(no_unit, fmt::format("cannot start: there is no {}", unit.name),
                 std::string(service.reinstall));
  if (unit.file_state.starts_with("masked"))
    return fault(masked_unit, "cannot start: its unit is masked",
                 fmt::format("systemctl unmask {}{} && {}",
                             unit.file_state == "masked" ? "" : "--runtime ", unit.name, start));
  if (!is_enabled_for_boot(unit))
    return fault(disabled, unit.active ? "does not start at boot" : "is stopped and disabled",
                 start);
  if (unit.crashing)
    return fault(stopped, "keeps crashing", "journalctl -u " + unit.name, "see why");
  if (!unit.active) return fault(stopped, "is not running", start);
  return std::nullopt;
}

bool is_obstacle(const ServiceFault& fault, RestartOf restarted) {
  using enum ServiceFault::Kind;
  if (restarted == RestartOf::machine)
    return fault.kind != stopped && fault.service->kind != Service::Kind::timer;
  // Without a unit, nothing of kcluster's stops the kubelet.
  return fault.service->kind == Service::Kind::kubelet && !fault.unit.file_state.empty() &&
         (fault.kind == no_program || fault.kind == masked_unit);
}

}  // namespace

std::string ServiceFault::remedy() const {
  if (command.empty()) return advice;
  return fmt::format("{}{}`{}`", advice, advice.empty() ? "" : ": ", command);
}

std::span<const Service> known_services() { return kServices; }

std::vector<ServiceFault> service_faults(const NodeServices& seen) {
  std::vector<ServiceFault> faults;
  for (const auto& service : kServices) {
    const auto unit = std::ranges::find(seen.units, service.unit, &SeenUnit::name);
    if (unit == seen.units.end()) continue;
    auto fault = fault_of_unit(service, *unit);
    if (fault && !(seen.is_paused && fault->kind == ServiceFault::Kind::stopped))
      faults.push_back(*std::move(fault));
  }
  return faults;
}

std::vector<Finding> restart_obstacles(const NodeServices& seen, RestartOf restarted) {
  std::vector<Finding> obstacles;
  for (const auto& fault : service_faults(seen))
    if (is_obstacle(fault, restarted))
      obstacles.push_back({Finding::Weight::error, kRestartCheck, "", fault.what, fault.remedy()});
  if (!seen.credentials_fault.empty())
    obstacles.push_back({Finding::Weight::error, kRestartCheck, "",
                         "the kubelet would not start again: " + seen.credentials_fault,
                         "`kcluster certs recover` on this node"});
  return obstacles;
}

bool restart_would_lose_kubelet(const NodeServices& seen) {
  const auto kubelet = std::ranges::find(seen.units, kKubeletUnit, &SeenUnit::name);
  return kubelet != seen.units.end() && kubelet->active &&
         !restart_obstacles(seen, RestartOf::kubelet).empty();
}

}  // namespace kcluster
