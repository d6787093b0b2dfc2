#pragma once
#include <cstddef>
#include <string_view>

#include "kubernetes/control_plane.h"
#include "phases/certs/certificate_users.h"
#include "workflow/phase.h"

/// The phases that `certs renew` and `certs recover` share. Their plans have a RestartPlan that is
/// called `restarts`.
namespace kcluster {

enum class Restarted : std::size_t { etcd, api_server, controller_manager, scheduler };

struct RestartPhaseName {
  const char *component, *summary;
};
inline constexpr RestartPhaseName kRestartPhaseNames[] = {
    {"etcd", "restart etcd"},
    {"kube-apiserver", "restart the API server"},
    {"kube-controller-manager", "restart the controller manager"},
    {"kube-scheduler", "restart the scheduler"}};

template <Restarted Which>
inline constexpr RestartPhaseName kRestartPhaseName =
    kRestartPhaseNames[static_cast<std::size_t>(Which)];

/// The phase has the component's name. Its lock keeps this control plane's turn from etcd's restart
/// to the API server's.
template <class Plan, Restarted Which>
constexpr Phase<Plan> restart_phase(typename PhaseWork<Plan>::Named run,
                                    std::string_view summary = kRestartPhaseName<Which>.summary) {
  return {.name = kRestartPhaseName<Which>.component,
          .summary = summary,
          .run = run,
          .wanted =
              [](const Plan& plan) {
                return plan.restarts.find(kRestartPhaseName<Which>.component) != nullptr;
              },
          .needs_cluster_lock =
              [](const Plan&) { return is_needed_for_api(kRestartPhaseName<Which>.component); }};
}

template <class Plan>
constexpr Phase<Plan> record_etcd_phase() {
  return {.name = "record-etcd",
          .summary = "record etcd's identity and revision",
          .run = [](const Plan& plan,
                    Ports& ports) { begin_restarts(plan.restarts.access.etcd, ports.files); },
          .wanted = [](const Plan& plan) { return plan.restarts.any_pod(); }};
}

template <class Plan>
constexpr Phase<Plan> verify_etcd_phase() {
  return {.name = "verify-etcd",
          .summary = "check that etcd still has its data",
          .run =
              [](const Plan& plan, Ports& ports) {
                end_restarts(plan.restarts.access.etcd, ports.files, ports.clock);
              },
          .wanted = [](const Plan& plan) { return plan.restarts.any_pod(); }};
}

}  // namespace kcluster
