#include <fmt/format.h>

#include <algorithm>
#include <mutex>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/settled.h"
#include "kubernetes/maintenance.h"
#include "machines/executor/checks.h"
#include "node/drain.h"
#include "phases/check/fleet.h"
#include "phases/reboot/boot.h"
#include "phases/reboot/plan/update.h"
#include "phases/reboot/update_script.h"
#include "workloads/replicas.h"

namespace kcluster {
namespace {

using State = PackageUpdate::State;
using Names = std::set<std::string>;

constexpr Seconds kCheckTimeout{30};
/// After a control plane's reboot, another node's kubelet may need two minutes to see new pods.
constexpr Seconds kCheckTimeoutOfControlPlane{180};

/// Throws Error with the causes. False: it could not try everything.
bool require_check(const Names& machines, ActionRun& run) {
  const std::lock_guard held(run.members.checking);
  const auto timeout =
      run.machine().spec.control_plane ? kCheckTimeoutOfControlPlane : kCheckTimeout;
  const auto report = check_during_drain(machines, run.survey.leader, timeout, run.members.fleet,
                                         run.members.here.clock);
  if (!report.error) return report.complete;
  std::vector<std::string> causes;
  for (const auto& each : report.error->findings) {
    const auto& subject = each.place.empty() ? each.name : each.place;
    const auto cause = subject + ": " + each.what;
    if (std::ranges::count(causes, cause) == 0) causes.push_back(cause);
  }
  throw Error(causes.empty() ? report.error->what() : join(causes, "; "), doctor_remedy(run.file));
}

/// The machine, and one that no other lane can be rebooting.
Names with_peer(ActionRun& run) {
  Names machines{run.action.machine, run.survey.leader};
  for (const auto* each : reached_machines(run.survey))
    if (machines.size() == 1 && !run.members.left_out.contains(each->spec.name))
      machines.insert(each->spec.name);
  return machines;
}

Names ready_daemon_sets(ActionRun& run) {
  Names ready;
  for (const auto& each : pods_on(run.action.machine, run.members.api(run.action.machine)))
    if (const PodSummary pod(each); pod.ready && pod.workload.kind == "DaemonSet")
      ready.insert(pod.workload.title());
  return ready;
}

/// Throws Error unless the node starts pods, connects them, and runs these DaemonSets again.
void require_working_node(const Names& daemon_sets, ActionRun& run) {
  const bool is_complete = require_check(with_peer(run), run);
  if (run.plan.drain_of({}).waits_for_workloads())
    run.members.here.clock.await("its DaemonSets to be ready",
                                 std::chrono::duration_cast<Millis>(run.plan.workload_timeout),
                                 [&] {
                                   const auto ready = ready_daemon_sets(run);
                                   for (const auto& each : daemon_sets)
                                     if (!ready.contains(each))
                                       return NotYet(each + " is not ready");
                                   return NotYet();
                                 });
  // A pod network that was still starting has excused its probes.
  if (!is_complete && !require_check(with_peer(run), run))
    run.warn("not every check could be tried on it; see " + run.file.command("check"));
}

/// An empty `to` makes it a cordon like a user's, which no command lifts.
void relabel_cordon(const char* from, const std::string& to, ActionRun& run) {
  const auto& name = run.action.machine;
  auto api = run.members.api(name);
  repeat_until_unchanged("the cordon of " + name, [&] {
    return api.change("/api/v1/nodes/" + name, [&](Json& node) {
      if (!value_in(node, "/metadata/annotations").contains(from)) return;
      auto& annotations = node["metadata"]["annotations"];
      annotations.erase(from);
      if (!to.empty()) annotations[to] = "true";
    });
  });
}

void accept_machine(ActionRun& run) {
  relabel_cordon(kUncheckedUpdate, kOwnCordon, run);
  run_update_step({"finish"}, run.remote());
}

std::string running_kernel(Remote& remote) {
  return std::string(trim(remote.read("/proc/sys/kernel/osrelease")));
}

std::string how_to_boot(const std::string& kernel) {
  return fmt::format("at its console, choose {} under \"Advanced options\" in the boot menu",
                     kernel);
}

/// One machine's update, from the installation to its verdict.
class UpdateTrial {
 public:
  UpdateTrial(const UpdateMachine& work, ActionRun& run)
      : work_(work),
        run_(run),
        name_(run.action.machine),
        kernel_(work.update.has_begun() ? "its previous kernel" : running_kernel(run.remote())),
        daemon_sets_(ready_daemon_sets(run)) {}

  void install() {
    if (!work_.update.changes.empty()) run_update_step({"install"}, run_.remote());
    bring_up(work_.can_reboot && (work_.reboots || run_.remote().facts().needs_reboot), run_);
    require_working_node(daemon_sets_, run_);
  }

  /// Returns the error with which the run ends.
  Error take_back(const std::string& fault) {
    const auto state = attempt([&] { return update_state(run_.remote()); });
    if (!state)
      return Error(
          fmt::format("it was lost during its update, and stays cordoned: {}{}", fault, suspects()),
          fmt::format("if it does not boot: {}; once it responds, run the same command again, "
                      "which checks it or takes the update back",
                      how_to_boot(kernel_)));
    if (*state == State::prepared) {
      accept_machine(run_);
      return Error(fault, "run the same command again");
    }
    if (*state == State::none) return leave_cordoned("it fails after its reboot: " + fault, false);
    run_.members.fleet.notify(name_, "taking the update back: " + fault);
    if (const auto reverted = attempt([&] { run_update_step({"revert"}, run_.remote()); });
        !reverted)
      return Error(
          fmt::format(
              "its update has failed and could not be taken back, so it stays cordoned: {}; {}",
              fault, reverted.why),
          "remove the cause there, and run the same command again");
    // Only a boot ends what the update has left in the kernel, such as a firewall's rules.
    const auto works = attempt([&] {
      bring_up(work_.can_reboot, run_);
      require_working_node(daemon_sets_, run_);
    });
    if (!works) return leave_cordoned("it also fails with its old packages: " + works.why, true);
    accept_machine(run_);
    return Error(
        fmt::format("its update was taken back, and it works again. The fault: {}{}", fault,
                    suspects()),
        "hold the package at fault with `" + run_.file.command("exec") +
            " -- apt-mark hold NAME`, or wait for its fix; then run the same command again");
  }

 private:
  std::string suspects() const {
    return work_.update.changes.empty() ? "" : ". The suspects: " + work_.update.text();
  }

  Error leave_cordoned(const std::string& what, bool was_reverted) {
    attempt([&] { relabel_cordon(kUncheckedUpdate, "", run_); });
    if (was_reverted) attempt([&] { run_update_step({"finish"}, run_.remote()); });
    const auto kernel = attempt([&] { return running_kernel(run_.remote()); }).value.value_or("");
    const bool has_new_kernel =
        work_.update.has_begun()
            ? std::ranges::any_of(work_.update.changes,
                                  [&](const PackageChange& each) {
                                    return each.from.empty() && each.name.ends_with("-" + kernel);
                                  })
            : kernel != kernel_;
    const auto afterwards =
        fmt::format("; once `{}` passes: kubectl uncordon {}", run_.file.command("check"), name_);
    if (has_new_kernel)
      return Error(
          fmt::format("{}. It stays cordoned, and its new kernel {} is the suspect", what, kernel),
          how_to_boot(kernel_) + ", and then remove the new one's package" + afterwards);
    return Error(what + ". It stays cordoned" + suspects(),
                 (work_.can_reboot ? "find the cause with `" + run_.file.command("doctor") + "`"
                                   : "reboot it") +
                     afterwards);
  }

  const UpdateMachine& work_;
  ActionRun& run_;
  std::string name_, kernel_;
  Names daemon_sets_;
};

}  // namespace

void CheckBeforeUpdate::run(ActionRun& run) const {
  run.has_changed = false;
  const auto checked = attempt([&] { return require_check(machines, run); });
  if (!checked)
    throw Error("nothing was updated, because the cluster fails its check already: " + checked.why,
                doctor_remedy(run.file));
}

void DownloadUpdate::run(ActionRun& run) const {
  run.has_changed = false;
  auto words = update.versions();
  words.insert(words.begin(), "prepare");
  run_update_step(words, run.remote());
}

NotYet DownloadUpdate::missing(ActionRun& run) const {
  return unless(update_state(run.remote()) == State::prepared, "it has not prepared its update");
}

void UpdateMachine::run(ActionRun& run) const {
  UpdateTrial trial(*this, run);
  relabel_cordon(kOwnCordon, kUncheckedUpdate, run);
  if (update.state == State::reverting) throw trial.take_back("it had failed in an earlier run");
  if (const auto tried = attempt([&] { trial.install(); }); !tried)
    throw trial.take_back(tried.why);
  accept_machine(run);
  run.output["updated"] = !update.changes.empty();
}

NotYet UpdateMachine::missing(ActionRun& run) const {
  return unless(update_state(run.remote()) == State::none, "its update is not finished");
}

}  // namespace kcluster
