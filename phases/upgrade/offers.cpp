#include "phases/upgrade/offers.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/warnings.h"
#include "base/yaml.h"
#include "config/print.h"
#include "kubernetes/removals.h"
#include "kubernetes/versions.h"
#include "node/preflight.h"
#include "node/reach.h"
#include "observe/etcd.h"
#include "observe/upgrade_node.h"
#include "phases/upgrade/diff.h"
#include "phases/upgrade/objects.h"
#include "phases/upgrade/plan/path.h"
#include "phases/upgrade/pods.h"
#include "phases/upgrade/report/plan.h"
#include "preflight/run.h"

namespace kcluster {
namespace {

std::string known_versions() {
  const auto minors = known_minors();
  return fmt::format("v1.{} to v1.{}", minors.front().minor, minors.back().minor);
}

AllowedPreReleases allowed(const UpgradePlanConfig& wishes) {
  return {wishes.allow_experimental_upgrades, wishes.allow_rc_upgrades};
}

/// What would become of changes made by hand, here and in the cluster's objects. A minor version
/// that is not known is refused elsewhere.
std::vector<ManualChange> changes_here(const SeenUpgrade& seen, const Kubeconfig& cluster,
                                       const Version& target, const Ports& ports) {
  if (!find_minor(target) || manifests_here(ports.files).empty()) return {};
  const auto plan = preview_plan(seen, target.text(), {}, ports);
  auto changes = manual_changes(plan);
  // `seen` has named what these credentials cannot read.
  if (const auto objects =
          attempt([&] { return preview_objects(plan, ports.http(endpoint(cluster))); }))
    std::ranges::copy(objects->notable, std::back_inserter(changes));
  return changes;
}

/// Empty unless it leads through another minor version, or `apply` has to upgrade etcd first.
std::vector<UpgradeStep> long_path(const SeenUpgrade& seen, const Version& target, EtcdUpgrade etcd,
                                   Upgrader upgrader) {
  const auto running = cluster_version(seen.versions);
  if (!running || !find_minor(target)) return {};
  UpgradeStart start{*running, {}, {}};
  for (const auto& each : seen.versions.kubelets)
    start.kubelets[each.node] = Version::parse(each.version).value_or(*running);
  for (const auto& each : seen.versions.etcd)
    if (const auto version = tag_version(each.version); version && etcd == EtcdUpgrade::wanted)
      start.etcd[each.node] = *version;
  auto path = upgrade_path(start, target, {}, *seen.configuration);
  const bool has_etcd_step = path.size() == 2 && !path[1].etcd_members.empty();
  if (path.size() <= 2 && !(has_etcd_step && upgrader == Upgrader::apply)) path.clear();
  return path;
}

UpgradeOffer offer(const PossibleUpgrade& upgrade, const SeenUpgrade& seen,
                   const Kubeconfig& cluster, const UpgradePlanConfig& wishes, Upgrader upgrader,
                   const Ports& ports) {
  const auto present = upgrade_view(seen, seen.configuration->kubernetes_version.text(), ports);
  const auto etcd = wishes.etcd_upgrade ? EtcdUpgrade::wanted : EtcdUpgrade::left;
  const auto path = long_path(seen, upgrade.version, etcd, upgrader);
  UpgradeChoices choices{allowed(wishes), etcd};
  if (!path.empty()) choices.final_version = upgrade.version;
  const auto& next = path.empty() ? upgrade.version : path[1].version;
  const auto checks = upgrade_check_plan(present, seen, next, choices, ports);
  UpgradeOffer made{upgrade,
                    {},
                    {},
                    run_all_checks("upgrade apply", upgrade_checks(), checks, read_only(ports)),
                    changes_here(seen, cluster, upgrade.version, ports)};
  made.path = path;
  apply_ignores(made.checks, wishes.ignore_preflight_errors);
  if (!path.empty() && !path[1].etcd_members.empty())  // the path has that step
    apply_ignores(made.checks, std::vector<std::string>{"EtcdVersionSkew"});
  if (!path.empty() && !path[0].kubelets.empty())
    apply_ignores(made.checks, std::vector<std::string>{"KubeletVersionSkew"});
  made.components =
      component_upgrades(seen.versions, present.config.cluster, upgrade.version, etcd);
  made.turns = upgrade_order(seen, next, present.config.init.node.name);
  return made;
}

std::vector<UpgradeOffer> offers(const SeenUpgrade& seen, const Kubeconfig& cluster,
                                 const UpgradePlanConfig& wishes, Upgrader upgrader,
                                 const Ports& ports) {
  const auto images = seen.images.value_or(std::vector<std::string>{});
  std::vector<UpgradeOffer> out;
  for (const auto& each :
       possible_upgrades(seen.versions, images, wishes.kubernetes_version.value(), allowed(wishes)))
    out.push_back(offer(each, seen, cluster, wishes, upgrader, ports));
  return out;
}

bool stands_in_the_way(const UpgradeOffer& offer) {
  const auto findings = findings_of(offer.checks);
  return std::any_of(findings.begin(), findings.end(), [](const Finding& finding) {
    return finding.weight == Finding::Weight::error;
  });
}

void add_notes(const SeenUpgrade& seen, const std::vector<UpgradeOffer>& offers, Report& report) {
  const auto running = cluster_version(seen.versions);
  if (!running || offers.empty()) return;
  const auto target = offers.back().upgrade.version.minor;
  Result notes{"notes", Json::array(), fmt::format("Before you upgrade to v1.{}:\n", target)};
  for (const auto& note : upgrade_notes()) {
    if (note.minor <= running->minor || note.minor > target) continue;
    notes.value.push_back(note.text);
    notes.words += fmt::format("  - {}\n", note.text);
  }
  if (!notes.value.empty()) report.results.push_back(std::move(notes));
}

Result configuration_result(const ClusterConfiguration& configuration) {
  const auto json = cluster_configuration_json(configuration);
  return {"clusterConfiguration", json, "The cluster's configuration:\n\n" + write_yaml(json)};
}

/// Without a target there is no table for what stands in the way of every upgrade.
void tell_obstacles(const SeenUpgrade& seen, const Ports& ports) {
  CheckPlan plan;
  plan.upgrade.seen = seen;
  auto checks = run_checks(upgrade_node_checks(), plan, read_only(ports));
  apply_ignores(checks, std::vector<std::string>{"all"});  // nothing is refused
  tell_warnings(ports.tell, findings_of(checks));
}

/// Of a plan for the version that runs: an upgrade to it applies the stored configuration.
std::vector<Result> reconfiguration(const SeenUpgrade& seen, const Kubeconfig& cluster,
                                    const Version& version, const Ports& ports) {
  auto results = upgrade_diff_results(seen, cluster, version.text(), {}, ports);
  const bool any = std::any_of(results.begin(), results.end(), [](const Result& result) {
    return result.name != "manualChanges" && !result.words.empty();
  });
  const auto words =
      any ? "The cluster runs {0} already. These are the changes that its stored configuration "
            "would make;\nto apply them: kcluster upgrade apply {0}\n"
          : "The cluster runs {0} already, as its stored configuration says: nothing would "
            "change.\n";
  results.insert(results.begin(),
                 {"running", version.text(), fmt::format(fmt::runtime(words), version.text())});
  return results;
}

}  // namespace

bool report_upgrade_offers(const UpgradeRequest& options, Upgrader upgrader, Ports& ports) {
  const auto wishes = read_upgrade_config(options, ports).plan;
  const auto cluster = read_kubeconfig(kubeconfig_path(options.kubeconfig, ports), ports.files);
  const auto seen = look_once_settled(cluster, ports);
  const auto made = offers(seen, cluster, wishes, upgrader, ports);
  if (made.empty()) tell_obstacles(seen, ports);
  ports.report.results = upgrade_plan_results(seen, made, known_versions());
  add_notes(seen, made, ports.report);
  const auto wanted = wishes.kubernetes_version.value();
  if (wanted && made.empty() && manifest_place(ports.files, "kube-apiserver"))
    for (auto& result : reconfiguration(seen, cluster, *wanted, ports))
      ports.report.results.push_back(std::move(result));
  if (wishes.print_config)
    ports.report.results.push_back(configuration_result(*seen.configuration));
  return std::none_of(made.begin(), made.end(), stands_in_the_way);
}

}  // namespace kcluster
