#include <algorithm>

#include "host/await.h"
#include "machines/executor/action_run.h"
#include "machines/executor/heartbeat.h"
#include "phases/join/kubelet_certificate.h"
#include "phases/repair/agent_calls.h"
#include "phases/repair/plan/fleet.h"
#include "phases/setup/plan/fleet.h"

namespace kcluster {
namespace {

/// Right after its start, a service that keeps crashing looks repaired.
constexpr Seconds kUntilNextCrash{5};

/// A link stays current when kcluster is upgraded, which a second copy would not.
constexpr const char* kLinkProgram =
    R"([ -e "$1" ] || { mkdir -p "${1%/*}" && ln -sfn "$0" "$1"; })";

void systemctl(Remote::Words words, ActionRun& run) {
  words.insert(words.begin(), "systemctl");
  require_success(run.remote().run_program(words));
}

}  // namespace

void RepairService::run(ActionRun& run) const {
  const std::string unit(fault.service->unit);
  const auto& state = fault.unit.file_state;
  if (state == "masked") systemctl({"unmask", unit}, run);
  if (state == "masked-runtime") systemctl({"unmask", "--runtime", unit}, run);
  if (!kubelet_version.empty())
    InstallPackages{.packages = {"kubelet"}, .version = kubelet_version, .reinstalls = true}.run(
        run);
  else if (const auto& lost = fault.unit.lost_program;
           !lost.empty() && lost != fault.service->program)
    require_success(
        run.remote().run_program({"sh", "-c", kLinkProgram, run.machine().facts->program, lost}));
  if (install) {
    run.step(*install);
  } else {
    if (state != "enabled") systemctl({"enable", unit}, run);
    if (!starts) return;
    if (fault.service->kind == Service::Kind::kubelet) note_kubelet_start(run);
    run.remote().step_of_program("start " + unit, {"systemctl", "restart", unit});
  }
  if (fault.unit.crashing) pause(run.members.here.clock, kUntilNextCrash);
}

std::optional<std::string> RepairService::missing(ActionRun& run) const {
  const auto seen = run.remote().facts().services;
  for (const auto& left : service_faults(seen))
    if (left.service == fault.service && (starts || left.kind != ServiceFault::Kind::stopped))
      return left.unit.crashing ? left.what + "; " + left.remedy() : left.what;
  if (!starts) return std::nullopt;
  const auto unit = std::ranges::find(seen.units, fault.unit.name, &SeenUnit::name);
  if (unit == seen.units.end() || !unit->active)
    return "it does not stay up; see `journalctl -u " + fault.unit.name + "` there";
  return fault.service->kind == Service::Kind::kubelet ? silent_kubelet(run) : std::nullopt;
}

void RenewKubeletCertificate::run(ActionRun& run) const {
  auto api = run.members.api();
  const auto key = Key::make(Algorithm::ecdsa_p256);
  std::string chain;
  for (const auto& each :
       signed_certificate({.node = run.action.machine}, key, api, run.members.here.clock))
    chain += each.pem();
  note_kubelet_start(run);
  run.remote().call(agent::replace_kubelet_certificate, {chain, std::string(key.pem().reveal())});
}

std::optional<std::string> RenewKubeletCertificate::missing(ActionRun& run) const {
  const auto fault = run.remote().facts().services.credentials_fault;
  return fault.empty() ? silent_kubelet(run) : fault;
}

}  // namespace kcluster
