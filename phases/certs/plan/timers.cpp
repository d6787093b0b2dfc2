#include "phases/certs/plan/timers.h"

#include <algorithm>

#include "kubernetes/services.h"
#include "plan/machines/implied_settings.h"

namespace kcluster {
namespace {

bool has_timer(const SeenMachine& machine, const char* timer) {
  return std::ranges::count(machine.facts->timers, timer) > 0;
}

}  // namespace

FleetLane plan_renewal_timer(const SeenMachine& machine, const MachinesFile& file) {
  const auto wanted = file.renews_certificates;
  if (!machine.spec.control_plane || !wanted || *wanted == has_timer(machine, certs_renew_timer))
    return {};
  return {
      {.machine = machine.spec.name,
       .summary = *wanted ? "schedule the renewal of certificates"
                          : "remove the timer that renews certificates",
       .work =
           SetCertificateTimer{{node_command::renewal_timer(*wanted)}, certs_renew_timer, *wanted},
       .is_optional = true}};
}

FleetLane plan_approval_timer(const SeenMachine& machine, const MachinesFile& file) {
  if (!machine.spec.control_plane || (!machine.is_member() && file.is_hardened) ||
      !needs_approval_timer(file) || has_timer(machine, certs_approve_serving_timer))
    return {};
  return {{machine.spec.name, "schedule the approval of the kubelets' serving certificates",
           SetCertificateTimer{{node_command::approval_timer()}, certs_approve_serving_timer}}};
}

FleetLane plan_first_approvals(const MachinesFile& file, const Survey& survey,
                               const FleetPlan& plan) {
  const auto& added = plan.newcomers.awaited;  // init approves the first node's own request
  if (!needs_approval_timer(file) || std::ranges::count(added, survey.leader) == std::ssize(added))
    return {};
  return {{survey.leader, "approve the new kubelets' serving certificates", ApproveNewKubelets()}};
}

}  // namespace kcluster
