#include "status/findings/units.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "status/backup_timer.h"
#include "status/timer_results.h"

namespace kcluster {
namespace {

using Severity = HealthFinding::Severity;

Remedy run_again(const std::string& timer, const std::string& node) {
  return {"once the cause is corrected, run it again", "systemctl start " + timer, node};
}

/// A stopped kubelet, runtime or balancer already shows in its component.
std::optional<HealthFinding> finding_of(const ServiceFault& fault, const std::string& node) {
  const auto kind = fault.service->kind;
  const bool is_timer = kind == Service::Kind::timer;
  if (!fault.unit.active && !is_timer && kind != Service::Kind::pod_network &&
      kind != Service::Kind::virtual_ip)
    return std::nullopt;
  const bool is_off = is_timer && fault.kind != ServiceFault::Kind::no_program;
  const bool still_runs = !is_timer && fault.unit.active;
  const bool is_warning = is_off || (still_runs && fault.kind != ServiceFault::Kind::no_program);
  return HealthFinding{is_warning ? Severity::warning : Severity::problem,
                       is_timer || is_warning ? "service-disabled" : "service-broken",
                       fault.unit.name,
                       node,
                       fault.what,
                       {fault.advice, fault.command, node}};
}

/// systemd's word counts for a run that was killed, or that could not start.
std::optional<TimerFailure> last_failure(const std::string& timer, const SeenUnit& unit,
                                         const Files& files) {
  if (auto noted = timer_failure(timer, files)) return noted;
  if (!unit.last_run_failed) return std::nullopt;
  return TimerFailure{{}, fmt::format("see `journalctl -u {} -n 20`", timer)};
}

std::optional<HealthFinding> failure_of(const Service& service, const SeenUnit& unit,
                                        const std::string& node, const Files& files, Time now) {
  constexpr std::chrono::minutes kTransient{10};  // for those that run every minute
  constexpr std::chrono::days kTooLong{2};
  const auto timer = Path(service.unit).stem().string();
  const auto failure = last_failure(timer, unit, files);
  if (!failure || timer == etcd_backup_timer || timer == etcd_changes_timer) return std::nullopt;
  const bool has_time = failure->since != Time();
  const auto age = has_time ? now - failure->since : Time::duration(0);
  if (has_time && timer != certs_renew_timer && age < kTransient) return std::nullopt;
  return HealthFinding{
      age > kTooLong || (has_time && timer == monitor_timer) ? Severity::problem
                                                             : Severity::warning,
      "timer-failing",
      timer,
      node,
      fmt::format("{} fails{}: {}", service.title,
                  has_time ? ", first " + due_text(failure->since, now) : "", failure->error),
      run_again(timer, node)};
}

}  // namespace

HealthFindings unit_findings(const NodeServices& services, const std::string& node,
                             bool api_responds, const Files& files, const System& system,
                             Time now) {
  HealthFindings found;
  const auto faults = service_faults(services);
  for (const auto& fault : faults)
    if (auto finding = finding_of(fault, node)) found.push_back(*std::move(finding));
  for (const auto& service : known_services()) {
    const auto unit = std::ranges::find(services.units, service.unit, &SeenUnit::name);
    if (service.kind != Service::Kind::timer || unit == services.units.end() || !api_responds ||
        std::ranges::count(faults, &service, &ServiceFault::service) > 0)
      continue;
    if (auto finding = failure_of(service, *unit, node, files, now))
      found.push_back(*std::move(finding));
  }
  if (const auto fault = backup_timer_fault(files, system, now); !fault.what.empty())
    found.push_back({Severity::problem, "backup-failing", fault.timer, node, fault.what,
                     run_again(fault.timer, node)});
  return found;
}

}  // namespace kcluster
