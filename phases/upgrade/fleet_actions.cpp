#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/readiness.h"
#include "kubernetes/versions.h"
#include "machines/executor/action_run.h"
#include "phases/backup/timer_backup.h"
#include "phases/setup/bundle_delivery.h"
#include "phases/setup/plan/fleet.h"
#include "phases/upgrade/plan/fleet.h"
#include "phases/upgrade/plan/fleet_rollback.h"
#include "phases/upgrade/restart_watch.h"
#include "plan/machines/differences.h"
#include "plan/machines/setup.h"
#include "status/deferred_addons.h"

namespace kcluster {
namespace {

void run_script(const std::string& summary, Remote::Words command, const std::string& flag,
                ActionRun& run) {
  SendProgram().run(run);  // with the scripts
  if (!flag.empty()) command.push_back(flag);
  run.remote().step_of_program(summary, command);
}

void remove_sent(const Remote::Words& packages, ActionRun& run) {
  if (!packages.empty()) run.remote().remove(packages);
}

/// The node installs it itself, together with the kubelet.
Remote::Words send_crio(const std::optional<RuntimeUpgrade>& runtime, ActionRun& run) {
  if (!runtime || runtime->crio_minor().empty()) return {};
  return send_bundled_packages({runtime->request()}, run);
}

bool is_same_release(const std::string& one, const std::string& other) {
  return one.substr(0, one.find_first_of("+-")) == other.substr(0, other.find_first_of("+-"));
}

NotYet other_control_plane(const std::string& version, ActionRun& run) {
  const auto served = Client(run.remote().api()).get("/version").value_or(Json());
  if (const auto runs = string_in(served, "/gitVersion"); !is_same_release(runs, version))
    return "its API server is still " + runs;
  const auto unfinished = run.remote().facts().unfinished;
  return unless(unfinished != Unfinished::upgrade_apply && unfinished != Unfinished::upgrade_node,
                "its upgrade is still open");
}

NotYet other_kubelet(const std::string& version, const std::optional<RuntimeUpgrade>& runtime,
                     ActionRun& run) {
  const auto node = run.node();
  if (running_kubelet(node) != version) return "its kubelet is still " + running_kubelet(node);
  if (runtime && !runtime->runs_on(node)) return "it still runs the other " + runtime->runtime;
  return unready(node);
}

std::string crio_minor(const std::optional<RuntimeUpgrade>& runtime) {
  return runtime ? runtime->crio_minor() : "";
}

/// To what the Node had before. The error then says what runs now.
void return_to_previous(const Json& node, bool with_crio, Error& error, ActionRun& run) {
  const DowngradeKubelet previous{running_kubelet(node),
                                  with_crio ? return_to_crio_of(node) : std::nullopt};
  const auto back = attempt([&] { previous.run(run); });
  const auto kubelet = "the kubelet " + previous.version +
                       (previous.runtime ? " with CRI-O " + crio_minor(previous.runtime) : "");
  const std::string logs = with_crio ? "journalctl -u kubelet -u crio" : "journalctl -u kubelet";
  error.remedy = back ? kubelet + " was installed again, and the node is ready; to see why the " +
                            "new one failed: " + logs
                      : kubelet + " does not work either (" + back.why + "); see: " + logs;
}

/// An operator on any node may exit while the API server is away. With drains, all pods restart.
RestartWatch watch_during_control_plane(ActionRun& run) {
  std::vector<std::string> machines;
  for (const auto& each : run.survey.machines)
    if (!run.file.drains_for_patches && each.is_member() &&
        !run.members.fleet.failure(each.spec.name))
      machines.push_back(each.spec.name);
  return {machines, run.members.fleet};
}

}  // namespace

void DownloadKubelet::run(ActionRun& run) const {
  run.has_changed = false;
  const auto file = with_version(run.file, version);
  send_bundled_packages({package_request(file, "kubelet")}, run);
  if (file.is_offline()) return;
  run_script(run.action.summary, setup_command(file, "kubelet", kAgentCache), "--download-only",
             run);
}

void DownloadRuntime::run(ActionRun& run) const {
  run.has_changed = false;
  send_bundled_packages({upgrade.request()}, run);
  run_script(run.action.summary, upgrade.command(kAgentCache), "--download-only", run);
}

void UpgradeEtcd::run(ActionRun& run) const { run.step(node_command::upgrade_etcd(tag)); }

NotYet UpgradeEtcd::missing(ActionRun& run) const {
  const auto facts = run.remote().facts();
  if (facts.unfinished == Unfinished::upgrade_etcd) return "the upgrade of its etcd is still open";
  if (tag.empty()) return std::nullopt;
  const auto member = facts.etcd_member.substr(0, facts.etcd_member.find('='));
  const auto release = [](const std::string& text) {
    return Version::parse(text.substr(0, text.find_first_of("+-"))).value_or(Version());
  };
  const auto status = run.remote().query(node_command::etcd_status());
  for (const auto& each : list_in(status, "/etcd/members"))
    if (string_in(each, "/name") == member && release(string_in(each, "/version")) >= release(tag))
      return std::nullopt;
  return "its etcd does not report that version";
}

void UpgradeAddons::run(ActionRun& run) const {
  run.step(node_command::upgrade_phase("addon kube-proxy", run.file, version));
  run.maintenance.await_addons();
  for (const auto& name : run.maintenance.idle_kube_proxies({})) try {
      run.maintenance.await_kube_proxy(name);
    } catch (const Interrupted&) {
      throw;
    } catch (const Error& error) {
      throw Error("on " + name + ": " + error.what(), error.remedy);
    }
  run.step(node_command::upgrade_phase("addon coredns", run.file, version));
  // Where no finished upgrade has led to this version, those phases have begun one.
  if (run.remote().facts().unfinished == Unfinished::upgrade_node)
    run.step(node_command::upgrade_phase("post-upgrade", run.file, version));
}

NotYet UpgradeAddons::missing(ActionRun& run) const {
  if (run.remote().facts().unfinished == Unfinished::upgrade_node)
    return "its upgrade is still open";
  const auto left = deferred_addons(Client(run.remote().api()));
  return unless(left.empty(), "the cluster still has " + join(left, " and "));
}

void UpgradeControlPlane::run(ActionRun& run) const {
  const auto watch = watch_during_control_plane(run);
  // A run that ends early then leaves its last backup to the next one.
  if (leads && run.file.backup && run.action.machine == run.survey.leader)
    request_backup(run.remote());
  const auto upgrade = leads ? node_command::upgrade_cluster(run.file, version)
                             : node_command::upgrade_node(run.file, version);
  run.step(addons == Addons::included ? upgrade : node_command::deferring_addons(upgrade));
  // If that had no effect, the add-ons must not go ahead of the API server.
  if (addons == Addons::afterwards && run.remote().facts().control_plane == version)
    UpgradeAddons{version}.run(run);
  watch.warn("the control plane's upgrade", {"etcd", "kube-apiserver", "kube-controller-manager",
                                             "kube-scheduler", "kube-proxy", "coredns"});
}

NotYet UpgradeControlPlane::missing(ActionRun& run) const {
  if (auto other = other_control_plane(version, run)) return other;
  return addons == Addons::afterwards ? UpgradeAddons{version}.missing(run) : NotYet();
}

NotYet RollBackControlPlane::missing(ActionRun& run) const {
  return other_control_plane(version, run);
}

/// The script itself goes back if the runtime does not start. Only the kubelet can tell whether it
/// also works.
void UpgradeRuntime::run(ActionRun& run) const {
  const auto command = upgrade.command(kAgentCache);
  const auto sent = send_bundled_packages({upgrade.request()}, run);
  run_script("upgrade " + upgrade.words(), command, "", run);
  remove_sent(sent, run);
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
  const auto crio = crio_minor(runtime);
  if (runtime && crio.empty()) UpgradeRuntime{*runtime}.run(run);
  const auto before = run.members.api(run.action.machine)
                          .get("/api/v1/nodes/" + run.action.machine)
                          .value_or(Json());
  const auto previous = running_kubelet(before);
  const auto upgrade = node_command::upgrade_drained_node(run.file, crio);
  const bool is_installed = run.machine().facts->kubelet == version;
  send_crio(runtime, run);
  const RestartWatch watch(
      keeps_pods ? std::vector{run.action.machine} : std::vector<std::string>(), run.members.fleet);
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
    const auto sent = send_crio(runtime, run);  // the kubelet's packages may have shared some
    run.step(upgrade);
    remove_sent(sent, run);
  } catch (const Interrupted&) {
    throw;
  } catch (const Unreachable&) {
    throw;
  } catch (Error& error) {
    const auto seen = attempt([&] { return other_kubelet(version, runtime, run); });
    if (run.file.install_packages && previous != version && Version::parse(previous) &&
        (!seen || *seen))
      return_to_previous(before, !crio.empty(), error, run);
    throw;
  }
  watch.warn("the kubelet's upgrade", {});
}

NotYet UpgradeKubelet::missing(ActionRun& run) const {
  return other_kubelet(version, runtime, run);
}

NotYet DowngradeKubelet::missing(ActionRun& run) const {
  return other_kubelet(version, runtime, run);
}

void DowngradeKubelet::run(ActionRun& run) const {
  send_crio(runtime, run);
  if (runtime)
    run_script("download " + runtime->runtime, runtime->command(kAgentCache), "--download-only",
               run);
  if (run.remote().facts().kubelet != version) InstallPackages{{"kubelet"}, version}.run(run);
  const auto sent = send_crio(runtime, run);
  run.remote().step("restart the kubelet", node_command::restart_kubelet(crio_minor(runtime)));
  remove_sent(sent, run);
  run.maintenance.await_node(run.action.machine);
}

}  // namespace kcluster
