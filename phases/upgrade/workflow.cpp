#include "phases/upgrade/workflow.h"

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/manifest_folder.h"
#include "kube/renamed_host.h"
#include "manifest/merge_kubelet.h"
#include "manifest/static_pod.h"
#include "node/advance.h"
#include "node/kubelet.h"
#include "node/last_patches.h"
#include "node/preflight.h"
#include "phases/images/bundle.h"
#include "phases/network/bridge_commands.h"
#include "phases/upgrade/control_plane.h"
#include "phases/upgrade/drained.h"
#include "phases/upgrade/pods.h"
#include "phases/upgrade/worker.h"
#include "preflight/run.h"
#include "report/manual_changes.h"

namespace kcluster {
namespace {

/// Only the first control plane runs all checks, but every node has kubelet flags and static pods
/// of its own. Without --drain the kubelet is not restarted yet, so they are only warnings.
void check_next_kubelet(const std::string& version, const UpgradeRequest& wanted,
                        const Ports& ports) {
  PreflightPlan plan{{}, wanted.apply.ignore_preflight_errors};
  plan.checks.upgrade.target = Version::parse(version).value_or(Version());
  if (wanted.drain.wanted && selected({wanted.phase, wanted.apply.skip_phases}, "preflight"))
    return preflight(plan, next_kubelet_checks(), read_only(ports), ports.tell);
  for (const auto& found :
       findings_of(run_checks(next_kubelet_checks(), plan.checks, read_only(ports))))
    tell(ports.tell, {Event::Kind::warning, found.name,
                      found.what + "; before you upgrade the kubelet, " + found.remedy});
}

/// Refuses a node on which the kubelet of --final-version would not start, and warns of the changes
/// made by hand that cannot stay until then.
void check_final_version(const UpgradeRequest& wanted, Runner& runner) {
  const auto version = final_version_of(wanted);
  if (!version || !selected({wanted.phase, wanted.apply.skip_phases}, "preflight")) return;
  auto& here = runner.observed();
  KubeletPlan kubelet;
  std::vector<ManualChange> changes;
  if (here.files.look(manifest_path("kube-apiserver"))) {
    auto begun = chosen(wanted, runner);
    begun.spec.to = version->text();
    auto plan = plan_of(begun, here);
    plan.here.applies_configuration = false;  // `apply` never repeats a control plane's upgrade
    if (!plan.here.reset) plan.kubelet.on_node.kept = KubeletEdits::all;
    kubelet = plan.kubelet;
    changes = manual_changes(plan);
  } else {
    kubelet = look_at_worker(wanted, here).kubelet;
    kubelet.minor = version->minor;
    changes = merge_kubelet(kubelet).changes;
  }
  warn_of_changes(changes, here.tell);
  CheckPlan checks;
  checks.upgrade.final_version = version;
  checks.fail_cgroup_v1 = value_in(merge_kubelet(kubelet).config, "/failCgroupV1") != false;
  preflight({checks, wanted.apply.ignore_preflight_errors}, final_kubelet_checks(), read_only(here),
            here.tell);
}

/// What `upgrade node` would do here.
NodeUpgrade node_upgrade(const UpgradeRequest& wanted, Runner& runner) {
  auto& files = runner.observed().files;
  if (files.look(manifest_path("kube-apiserver"))) {
    const auto begun = chosen(wanted, runner);
    check_next_kubelet(begun.spec.to, wanted, runner.observed());
    const bool stands = begun.state == BegunUpgrade::State::finished;
    const bool due = !begun.row.empty() || begun.spec.from != begun.spec.to;
    return {begun.spec.to, true, !stands && due,
            [&wanted, &runner] { upgrade_control_plane(wanted, {}, runner); }};
  }
  const auto worker = look_at_worker(wanted, runner.observed());
  check_next_kubelet(worker.version, wanted, runner.observed());
  const bool due = wanted.bundle || kubelet_config_is_due(worker.kubelet, files);
  return {worker.version, false, due,
          [worker, &wanted, &runner] { upgrade_worker(worker, wanted, runner); }};
}

void check_drain(const UpgradeRequest& options) {
  drain_limit(options.drain);
  if (options.drain.wanted && !options.phase.empty())
    throw Error("--drain cannot be used with a single phase", "remove --drain, or the phase",
                Exit::usage);
}

void tell_lost_patches(const UpgradeRequest& wanted, const Ports& ports) {
  const auto left = read_upgrade(ports.files);
  if (left && left->state == BegunUpgrade::State::open) return;  // it goes on with its own
  const auto before = patches_before(ports.files);
  if (before.empty() || !wanted.apply.patches_directory.empty()) return;
  tell(ports.tell, {Event::Kind::warning, "patches",
                    "this node was created with the patches in " + before +
                        ", which this upgrade does not use: their changes stay as if made by hand; "
                        "to apply them again: --patches " +
                        before});
}

bool has_copied_manifests(const Files& files) {
  const auto found = stray_manifests(files);
  return std::any_of(found.begin(), found.end(), [](const StrayManifest& each) {
    return each.kind == StrayManifest::Kind::copy;
  });
}

/// `upgrade apply` checks this with everything else, as its phase preflight. Only a copied manifest
/// or a renamed host is named at once: it may be why no API server responds.
void check_node(const UpgradeRequest& wanted, const Ports& ports) {
  const Selection selection{wanted.phase, wanted.apply.skip_phases};
  if (!selected(selection, "preflight")) return;
  const bool urgent =
      has_copied_manifests(ports.files) || renamed_host(ports.files, ports.system.facts().hostname);
  if (wanted.which != UpgradeCommand::node && !urgent) return;
  preflight(command_of(wanted), {{}, wanted.apply.ignore_preflight_errors}, upgrade_node_checks(),
            read_only(ports), ports.tell);
}

}  // namespace

void upgrade_this_node(const UpgradeRequest& request, const Confirm& confirm, Runner& runner) {
  check_drain(request);
  const auto wanted = settle_request(request, runner.observed());
  if (wanted.apply.dry_run) runner.begin_dry_run();
  auto& here = runner.observed();
  check_request(wanted, here);
  tell_lost_patches(wanted, here);
  if (wanted.drain.wanted && wanted.bundle)  // nothing is evicted for a damaged one
    open_bundle_file(wanted.bundle, here.files, told_advance("bundle", here.tell, runner.stop()));
  runner.begin_transaction(Operation::upgrade);
  check_node(wanted, here);
  if (wanted.which == UpgradeCommand::node) check_final_version(wanted, runner);
  if (wanted.which == UpgradeCommand::apply)
    upgrade_control_plane(wanted, confirm, runner);
  else if (wanted.drain.wanted)
    upgrade_drained(wanted, node_upgrade(wanted, runner), runner);
  else
    node_upgrade(wanted, runner).run();
  // Outside the transaction: the service works with every version, so no rollback takes it back.
  if (wanted.phase.empty()) replace_bridge_timer(runner);
}

}  // namespace kcluster
