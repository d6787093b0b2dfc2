#include "phases/upgrade/begin.h"

#include <fmt/format.h>
#include <utility>

#include "base/error.h"
#include "base/warnings.h"
#include "base/yaml.h"
#include "config/print.h"
#include "host/environment.h"
#include "kubernetes/versions.h"
#include "manifest/patches.h"
#include "node/reach.h"
#include "observe/surroundings.h"
#include "observe/upgrade_node.h"
#include "phases/backup/archive.h"
#include "phases/backup/restore_gaps.h"
#include "phases/upgrade/inspect.h"
#include "plan/pods/shutdown.h"
#include "workflow/steps.h"

namespace kcluster {
namespace {

using State = BegunUpgrade::State;

std::string wanted_version(const UpgradeRequest& wanted) {
  const auto& text = wanted.apply.kubernetes_version.text();
  const auto& version = wanted.apply.kubernetes_version.value();
  if (version && !find_minor(*version) && version->pre.empty())
    throw Error(fmt::format("this kcluster does not support Kubernetes v{}.{}", version->major,
                            version->minor),
                fmt::format("choose a version from v1.{} to v1.{}, or another version of kcluster",
                            known_minors().front().minor, known_minors().back().minor),
                Exit::usage);
  if (version) return version->text();
  throw Error(text.empty() ? "no version specified" : fmt::format("invalid version \"{}\"", text),
              "specify the target version: kcluster upgrade apply " + suggested_version(text),
              Exit::usage);
}

/// A node follows where the cluster's first control plane went.
BegunUpgrade begin(const UpgradeRequest& wanted, Runner& runner) {
  auto& ports = runner.observed();
  const bool whole = wanted.which == UpgradeCommand::apply;
  const auto version = whole ? wanted_version(wanted) : "";
  const auto kubeconfig = read_kubeconfig(kubeconfig_path(wanted.kubeconfig, ports), ports.files);
  const Client api(ports.http(endpoint(kubeconfig)), {&ports.clock, api_patience});
  BegunUpgrade begun;
  begun.saved = {observe_upgrade_node(ports.files, ports.system, ports.etcd, api), wanted.settings};
  const auto now = ports.clock.now();
  begun.spec = {time_stamp(now), begun.saved.seen.version,
                whole ? version : begun.saved.seen.cluster.kubernetes_version.text(), now};
  return begun;
}

/// The same upgrade, so that its way back stays, over the cluster as it is now.
BegunUpgrade continued(BegunUpgrade left, const BegunUpgrade& fresh) {
  left.saved = fresh.saved;
  return left;
}

/// Whether `upgrade node` would write nothing that the finished upgrade has not written. Repeating
/// the command applies the stored configuration only if somebody has edited that since.
bool has_all_of(const BegunUpgrade& fresh, const BegunUpgrade& left, const Ports& observed) {
  const auto &now = fresh.saved, &then = left.saved;
  if (now.choices.renew_certificates && !then.choices.renew_certificates) return false;
  const auto stored = [&](const UpgradeOrigin& seen) {
    auto config = upgraded_config(seen, fresh.spec.to, {});
    add_graceful_shutdown(config.cluster);  // which that upgrade may have added
    return std::pair(cluster_configuration_json(config.cluster), config.kubelet);
  };
  const bool is_edited = stored(now.seen) != stored(then.seen);
  return stands_already(plan_of(is_edited ? fresh : continued(left, fresh), observed),
                        observed.files);
}

}  // namespace

void add_node_to_backup(const BegunUpgrade& begun, const Ports& observed, BackupPlan& backup) {
  if (observed.files.look(backup.file)) return;
  backup.configuration = write_yaml(cluster_configuration_json(begun.saved.seen.cluster));
  const auto seen =
      observe_and_try_backup(observed.files, backup.configuration, observed.clock.now());
  for (const auto& warning : seen.warnings)
    tell(observed.tell, {Event::Kind::warning, "", warning});
  backup.files.assign(seen.files.begin(), seen.files.end());
  backup.about = seen.about();
}

void check_request(const UpgradeRequest& wanted, const Ports& observed) {
  const auto& apply = wanted.apply;
  check_names({wanted.phase, apply.skip_phases}, row_names<UpgradePlan>(upgrade_table()));
  const bool whole = wanted.which == UpgradeCommand::apply;
  const auto left = whole ? read_upgrade(observed.files) : std::nullopt;
  const bool open = left && left->state == State::open;  // that one knows where it goes
  if (whole && !(open && apply.kubernetes_version.empty())) wanted_version(wanted);
  if (const auto& patches = apply.patches_directory; !patches.empty())
    tell_warnings(observed.tell,
                  parse_patches(read_patch_files(observed.files, absolute(patches))).ignored);
}

PreflightPlan checks_of(const UpgradeRequest& wanted, const BegunUpgrade& begun,
                        const Ports& observed) {
  const auto& apply = wanted.apply;
  const auto kubeconfig = kubeconfig_path(wanted.kubeconfig, observed);
  const auto seen = look_once_settled(read_kubeconfig(kubeconfig, observed.files), observed);
  const auto present = upgrade_view(seen, seen.configuration->kubernetes_version.text(), observed);
  UpgradeChoices choices;
  choices.allowed = {apply.allow_experimental_upgrades, apply.allow_rc_upgrades};
  choices.etcd = apply.etcd_upgrade ? EtcdUpgrade::wanted : EtcdUpgrade::left;
  choices.final_version = final_version_of(wanted);
  choices.manual_changes_kept = !wanted.settings.reset_manual_changes;
  choices.forced = apply.force_upgrade;
  choices.certificates_renewed = apply.certificate_renewal;
  choices.images_pulled = wanted.bundle || apply.image_pull_policy != "Never";
  return {upgrade_check_plan(present, seen, *Version::parse(begun.spec.to), choices, observed),
          apply.ignore_preflight_errors};
}

BegunUpgrade chosen(const UpgradeRequest& wanted, Runner& runner) {
  const auto left = read_upgrade(runner.observed().files);
  if (left && left->state == State::going_back)
    throw Error(fmt::format("a rollback from {} was started", left->spec.to),
                "to continue it: kcluster upgrade rollback", Exit::usage);
  const bool open = left && left->state == State::open;
  const auto& version = wanted.apply.kubernetes_version;
  if (open && (version.empty() || wanted_version(wanted) == left->spec.to)) return *left;
  if (open)
    throw Error(
        fmt::format("an upgrade from {} to {} was interrupted", left->spec.from, left->spec.to),
        fmt::format(
            "to continue: kcluster upgrade apply {}; to roll back: kcluster upgrade rollback",
            left->spec.to),
        Exit::usage);
  const auto fresh = begin(wanted, runner);
  const bool again = left && left->state == State::finished && left->spec.to == fresh.spec.to;
  if (again && !wanted.phase.empty())
    return wanted.which == UpgradeCommand::node ? continued(*left, fresh) : *left;
  if (again && wanted.which == UpgradeCommand::node && has_all_of(fresh, *left, runner.observed()))
    return continued(*left, fresh);
  return fresh;
}

UpgradePlan plan_of(const BegunUpgrade& begun, const Ports& observed) {
  auto [seen, choices] = begun.saved;
  seen.manifests = manifests_of(begun, manifests_here(observed.files), observed.files);
  Config settled = upgraded_config(seen, begun.spec.to, choices);
  if (choices.whole && begun.spec.from != begun.spec.to && !seen.other_control_planes.empty())
    add_graceful_shutdown(settled.cluster);
  const auto around = observe_surroundings(settled, observed.files, observed.system, environment());
  return plan_on_node(begun.spec, {settled, around}, seen, choices, observed.files);
}

}  // namespace kcluster
