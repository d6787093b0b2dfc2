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

}  // namespace

void DownloadKubelet::run(ActionRun& run) const {
  run_script(run.action.summary,
             setup_command(with_version(run.file, version), "kubelet", kAgentCache),
             "--download-only", run);
}

void DownloadRuntime::run(ActionRun& run) const {
  run_script(run.action.summary, upgrade.command(kAgentCache), "--download-only", run);
}

void UpgradeEtcd::run(ActionRun& run) const { run.step(node_command::upgrade_etcd(tag)); }

void UpgradeControlPlane::run(ActionRun& run) const {
  // A run that ends early then leaves its last backup to the next one.
  if (leads && run.file.backup && run.action.machine == run.survey.leader)
    request_backup(run.remote());
  run.step(leads ? node_command::upgrade_cluster(run.file, version)
                 : node_command::upgrade_node(run.file, version));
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

/// The first run leaves the node drained until the new kubelet is there.
void UpgradeKubelet::run(ActionRun& run) const {
  if (runtime) UpgradeRuntime{*runtime}.run(run);
  const auto upgrade = node_command::upgrade_drained_node(run.file);
  run.step(upgrade);
  if (run.machine().facts->kubelet == version) return;
  InstallPackages{{"kubelet"}, version}.run(run);
  run.step(upgrade);
}

void DowngradeKubelet::run(ActionRun& run) const {
  if (runtime) run_script("install " + runtime->runtime, runtime->command(kAgentCache), "", run);
  if (run.machine().facts->kubelet != version) InstallPackages{{"kubelet"}, version}.run(run);
  run.remote().step("restart the kubelet", node_command::restart_kubelet());
  run.maintenance.await_node(run.action.machine);
}

}  // namespace kcluster
