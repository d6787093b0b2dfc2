#include "phases/overview/apply_remedy.h"

#include <algorithm>

#include "phases/repair/plan/fleet.h"

namespace kcluster {
namespace {

bool is_cause_of(const std::string& cause, const ServiceFault& fault) {
  const auto kind = fault.service->kind;
  if (cause == "service-broken") return kind != Service::Kind::timer;
  if (fault.unit.active && fault.kind != ServiceFault::Kind::masked_unit) return false;
  if (cause == "api-balancer") return kind == Service::Kind::api_balancer;
  if (cause == "runtime-down") return kind == Service::Kind::runtime;
  return (cause == "kubelet-down" || cause == "kubelet-masked") && kind == Service::Kind::kubelet;
}

}  // namespace

bool apply_repairs(const std::string& cause, const SeenMachine& machine, const MachinesFile& file,
                   bool api_works) {
  if (!machine.is_member()) return false;
  const auto& services = machine.facts->services;
  if (cause == "kubelet-expired") return api_works && !services.is_paused;
  auto faults = service_faults(services);
  std::erase_if(faults, [&](const ServiceFault& fault) { return !is_cause_of(cause, fault); });
  return !faults.empty() && std::ranges::all_of(faults, [&](const ServiceFault& fault) {
    // A restart rarely ends the crashes, but the balancer's repair also writes its configuration.
    return is_repairable(fault, machine, file) &&
           (!fault.unit.crashing || fault.service->kind == Service::Kind::api_balancer);
  });
}

}  // namespace kcluster
