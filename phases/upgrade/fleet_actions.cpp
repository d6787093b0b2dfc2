#include "base/attempt.h"
#include "base/json_in.h"
#include "kubernetes/readiness.h"
#include "kubernetes/versions.h"
#include "machines/executor/action_run.h"
#include "phases/backup/timer_backup.h"
#include "phases/setup/plan/fleet.h"
#include "phases/upgrade/plan/fleet.h"
#include "phases/upgrade/plan/fleet_rollback.h"
#include "plan/machines/setup.h"

namespace kcluster {
namespace {

void run_script(const std::string& summary, Remote::Words command, const std::string& flag,
                ActionRun& run) {
  SendProgram().run(run);  // with the scripts
  if (!flag.empty()) command.push_back(flag);
  run.remote().step_of_program(summary, command);
}

bool is_same_release(const std::string& one, const std::string& other) {
  return one.substr(0, one.find_first_of("+-")) == other.substr(0, other.find_first_of("+-"));
}

NotYet other_control_plane(const std::string& version, ActionRun& run) {
  const auto served = Client(run.remote().api()).get("/version").value_or(Json());
  if (const auto runs = string_in(served, "/gitVersion"); !is_same_release(runs, version))
    return "its API server is still " + runs;
  const auto unfinished = run.remote().facts().unfinished;
  return unless(unfinished != "upgrade apply" && unfinished != "upgrade node",
                "its upgrade is still open");
}

std::string kubelet_of(const Json& node) {
  return string_in(node, "/status/nodeInfo/kubeletVersion");
}

NotYet other_kubelet(const std::string& version, const std::optional<RuntimeUpgrade>& runtime,
                     ActionRun& run) {
  const auto node = run.node();
  if (kubelet_of(node) != version) return "its kubelet is still " + kubelet_of(node);
  if (runtime && !runtime->runs_on(node)) return "it still runs the other " + runtime->runtime;
  return unready(node);
}

/// The error then says what runs now.
void reinstall_kubelet(const std::string& version, Error& error, ActionRun& run) {
  const auto back = attempt([&] { DowngradeKubelet{version}.run(run); });
  error.remedy = back ? "the kubelet " + version +
                            " was installed again, and the node is ready; to see why the new one "
                            "failed: journalctl -u kubelet"
                      : "the kubelet " + version + " does not work either (" + back.why +
                            "); see: journalctl -u kubelet";
}

}  // namespace

void DownloadKubelet::run(ActionRun& run) const {
  run.has_changed = false;
  run_script(run.action.summary,
             setup_command(with_version(run.file, version), "kubelet", kAgentCache),
             "--download-only", run);
}

void DownloadRuntime::run(ActionRun& run) const {
  run.has_changed = false;
  run_script(run.action.summary, upgrade.command(kAgentCache), "--download-only", run);
}

void UpgradeEtcd::run(ActionRun& run) const { run.step(node_command::upgrade_etcd(tag)); }

NotYet UpgradeEtcd::missing(ActionRun& run) const {
  const auto facts = run.remote().facts();
  if (facts.unfinished == "upgrade etcd") return "the upgrade of its etcd is still open";
  if (tag.empty()) return std::nullopt;
  const auto member = facts.etcd_member.substr(0, facts.etcd_member.find('='));
  const auto status = run.remote().query(node_command::etcd_status());
  for (const auto& each : list_in(status, "/etcd/members"))
    if (string_in(each, "/name") == member && is_same_release(string_in(each, "/version"), tag))
      return std::nullopt;
  return "its etcd does not report that version";
}

void UpgradeControlPlane::run(ActionRun& run) const {
  // A run that ends early then leaves its last backup to the next one.
  if (leads && run.file.backup && run.action.machine == run.survey.leader)
    request_backup(run.remote());
  run.step(leads ? node_command::upgrade_cluster(run.file, version)
                 : node_command::upgrade_node(run.file, version));
}

NotYet UpgradeControlPlane::missing(ActionRun& run) const {
  return other_control_plane(version, run);
}

NotYet RollBackControlPlane::missing(ActionRun& run) const {
  return other_control_plane(version, run);
}

/// The script itself goes back if the runtime does not start. Only the kubelet can tell whether it
/// also works.
void UpgradeRuntime::run(ActionRun& run) const {
  const auto command = upgrade.command(kAgentCache);
  run_script("upgrade " + upgrade.words(), command, "", run);
  try {
    run.maintenance.await_node(
        run.action.machine, [&](const Json& node) -> std::optional<std::string> {
          if (upgrade.runs_on(node)) return std::nullopt;
          return "its kubelet does not report the new " + upgrade.runtime + " yet";
        });
  } catch (const Interrupted&) {
    throw;
  } catch (Error& error) {
    run_script("go back to the previous " + upgrade.runtime, command, "--revert", run);
    error.remedy = "the previous " + upgrade.runtime +
                   " runs again; to see why the new one failed: journalctl -u kubelet";
    throw;
  }
}

NotYet UpgradeRuntime::missing(ActionRun& run) const {
  return unless(upgrade.runs_on(run.node()),
                "its kubelet does not report the new " + upgrade.runtime);
}

/// The first run leaves the node drained until the new kubelet is there.
void UpgradeKubelet::run(ActionRun& run) const {
  if (runtime) UpgradeRuntime{*runtime}.run(run);
  const auto previous = kubelet_of(run.members.api(run.action.machine)
                                       .get("/api/v1/nodes/" + run.action.machine)
                                       .value_or(Json()));
  const auto upgrade = node_command::upgrade_drained_node(run.file);
  const bool is_installed = run.machine().facts->kubelet == version;
  if (!is_installed) {
    run.step(upgrade);
    const InstallPackages package{{"kubelet"}, version};
    package.run(run);
    if (const auto missing = package.missing(run))
      throw Error(
          "the package was installed, but " + *missing,
          "remove the kubelet that no package owns, and let kubelet.service run /usr/bin/kubelet");
  }
  try {
    run.step(upgrade);
  } catch (const Interrupted&) {
    throw;
  } catch (const Unreachable&) {
    throw;
  } catch (Error& error) {
    const auto seen = attempt([&] { return other_kubelet(version, {}, run); });
    if (run.file.install_packages && previous != version && Version::parse(previous) &&
        (!seen || *seen))
      reinstall_kubelet(previous, error, run);
    throw;
  }
}

NotYet UpgradeKubelet::missing(ActionRun& run) const {
  return other_kubelet(version, runtime, run);
}

NotYet DowngradeKubelet::missing(ActionRun& run) const { return other_kubelet(version, {}, run); }

void DowngradeKubelet::run(ActionRun& run) const {
  if (runtime) run_script("install " + runtime->runtime, runtime->command(kAgentCache), "", run);
  if (run.remote().facts().kubelet != version) InstallPackages{{"kubelet"}, version}.run(run);
  run.remote().step("restart the kubelet", node_command::restart_kubelet());
  run.maintenance.await_node(run.action.machine);
}

}  // namespace kcluster
