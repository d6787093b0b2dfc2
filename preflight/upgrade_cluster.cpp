#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "kubernetes/paths.h"
#include "kubernetes/pod_networks.h"
#include "kubernetes/removals.h"
#include "plan/versions/removals.h"
#include "preflight/checks.h"
#include "base/json_in.h"

// What the cluster as a whole says before an upgrade.
namespace kcluster {
namespace {

constexpr std::ptrdiff_t kMostPods = 3;  // of a budget, named

std::string first_of(const std::vector<std::string>& pods) {
  const auto shown = std::min(std::ssize(pods), kMostPods);
  const std::vector<std::string> few(pods.begin(), pods.begin() + shown);
  const auto more = std::ssize(pods) - shown;
  return join(few, ", ") + (more > 0 ? fmt::format(" and {} more", more) : "");
}

void judge_member(const SeenEtcdMember& member, Findings& out) {
  if (member.learner)
    out.push_back(
        error("EtcdHealth", fmt::format("the etcd member {} is a learner", member.name),
              "wait until it is a voting member, or remove it: `kcluster etcd remove-member`"));
  else if (!member.fault.empty())
    out.push_back(error("EtcdHealth",
                        fmt::format("the etcd member {} {}", member.name, member.fault),
                        "for details: `kcluster etcd status`"));
}

/// Of an etcd that goes up one minor; more is refused. Nothing of it where etcd is left out.
Findings judge_storage(const UpgradeNeeds& needs) {
  const auto& seen = needs.seen;
  if (needs.etcd == EtcdUpgrade::left) return {};
  if (!seen.configuration || seen.configuration->external_etcd) return {};
  const auto tag = target_etcd(*seen.configuration, needs.target);
  const auto target = tag_version(tag);
  const bool rises = target && std::any_of(seen.etcd.begin(), seen.etcd.end(), [&](auto& member) {
                       const auto version = Version::parse(member.version);
                       return version && target->minor == version->minor + 1;
                     });
  if (!rises) return {};
  return {warning("EtcdStorageVersion",
                  fmt::format("etcd is upgraded to the minor version {}: once all members run it, "
                              "an older etcd cannot read its data",
                              tag),
                  "`upgrade rollback` downgrades the data first; backups taken after the upgrade "
                  "need the newer etcd")};
}

/// One warning for all tags that keep their image behind the one that the last version comes with.
Findings judge_pinned_tags(const UpgradeNeeds& needs) {
  if (!needs.seen.configuration) return {};
  const auto& pinned = *needs.seen.configuration;
  const ClusterConfiguration usual;
  std::vector<std::string> behind, keys;
  const auto judge = [&](const char* name, const char* key, const std::string& tag,
                         const std::string& newest) {
    if (tag.empty() || (tag_version(tag) && tag_version(tag) >= tag_version(newest))) return;
    behind.push_back(fmt::format("{} stays at {} instead of {}", name, tag, newest));
    keys.emplace_back(key);
  };
  const bool is_refused = std::ranges::any_of(needs.faults, [](const VersionFault& fault) {
    return fault.finding.name == "EtcdVersionSkew";
  });
  if (!pinned.external_etcd && needs.etcd == EtcdUpgrade::wanted && !is_refused)
    judge("etcd", "etcd.local.imageTag", pinned.local_etcd.image_tag,
          target_etcd(usual, needs.last()));
  if (!pinned.dns.disabled)
    judge("CoreDNS", "dns.imageTag", pinned.dns.image_tag, target_coredns(usual, needs.last()));
  if (behind.empty()) return {};
  return {warning("PinnedImages", join(behind, ", and "),
                  "for the newer images, remove " + join(keys, " and ") + " from the configuration")};
}

/// Names the newest release that runs on the cluster as it is now.
std::string calico_remedy(const UpgradeNeeds& needs, unsigned tested) {
  const auto& stored = needs.seen.configuration;
  const auto running = stored ? stored->kubernetes_version.value() : std::nullopt;
  const auto* next = fitting_release("calico", running.value_or(needs.target).minor);
  if (!next || next->newest <= tested)
    return fmt::format("Calico's newer releases need a newer Kubernetes, so stop at v1.{}, and "
                       "upgrade Calico there",
                       std::max(tested, needs.target.minor));
  auto remedy = fmt::format(
      "upgrade Calico to {0} first; with its operator, apply `podNetwork: calico:{0}` before you "
      "raise kubernetesVersion",
      next->version);
  if (next->newest < std::min(needs.last().minor, releases_of("calico").back().newest))
    remedy += fmt::format("; then stop at v1.{} to upgrade Calico again", next->newest);
  return remedy;
}

}  // namespace

Findings check_nodes_ready(const CheckPlan& plan, const ReadPorts&) {
  Findings out;
  for (const auto& node : plan.upgrade.seen.nodes) {
    if (node.ready) continue;
    const auto what = fmt::format("{} is not ready: {}", node.name, node.why);
    const auto remedy = fmt::format("`kubectl describe node {}`", node.name);
    out.push_back(node.control_plane ? error("ControlPlaneNodesReady", what, remedy)
                                     : warning("NodesReady", what, remedy));
  }
  return out;
}

Findings check_pressure(const CheckPlan& plan, const ReadPorts&) {
  Findings out;
  for (const auto& each : plan.upgrade.seen.findings)
    if (each.name == "pressure") out.push_back(error("NodePressure", each.what, each.remedy));
  return out;
}

Findings check_findings(const CheckPlan& plan, const ReadPorts&) {
  Findings out;
  for (const auto& each : plan.upgrade.seen.findings)
    if (each.name != "pressure") out.push_back(warning("Findings", each.what, each.remedy));
  return out;
}

Findings check_components(const CheckPlan& plan, const ReadPorts&) {
  Findings out;
  for (const auto& each : plan.upgrade.seen.faults)
    out.push_back(
        error("ComponentHealth",
              fmt::format("{} on {} is unhealthy: {}", each.component, each.node, each.why),
              "fix it first: a component upgraded in this state may not start again"));
  return out;
}

Findings check_etcd_members(const CheckPlan& plan, const ReadPorts&) {
  const auto& seen = plan.upgrade.seen;
  if (!seen.etcd_seen)
    return {error("EtcdHealth", "etcd could not be queried",
                  "to check: `kcluster etcd status`, `kcluster status`")};
  Findings out;
  for (const auto& member : seen.etcd) judge_member(member, out);
  return out;
}

Findings check_skew(const CheckPlan& plan, const ReadPorts&) {
  auto out = candidate_notice("VersionSkew", plan.upgrade.last());
  for (const auto& fault : plan.upgrade.faults) {
    out.push_back(fault.finding);
    if (plan.upgrade.forced && fault.kind == VersionFault::Kind::forcible)
      out.back().weight = Finding::Weight::warning;
  }
  for (auto& finding : judge_storage(plan.upgrade)) out.push_back(std::move(finding));
  std::ranges::move(judge_pinned_tags(plan.upgrade), std::back_inserter(out));
  if (const auto& needs = plan.upgrade;
      needs.final_version && needs.seen.configuration && needs.etcd == EtcdUpgrade::wanted)
    std::ranges::move(refused_etcd_tag(*needs.seen.configuration, needs.last()),
                      std::back_inserter(out));
  return out;
}

Findings check_removed_flags(const CheckPlan& plan, const ReadPorts& look) {
  const auto& seen = plan.upgrade.seen;
  const Json none = Json::object();
  const auto& kubelet = seen.kubelet ? *seen.kubelet : none;
  const auto& proxy = seen.proxy ? *seen.proxy : none;
  auto configuration = seen.configuration.value_or(ClusterConfiguration{});
  if (plan.upgrade.etcd == EtcdUpgrade::left) configuration.local_etcd.extra_args.clear();
  auto out = refused_arguments({configuration, kubelet, proxy, seen.kubelet_arguments},
                               plan.upgrade.last());
  for (auto& found : check_kubelet_flags(plan, look))  // kubeadm-flags.env is judged above
    if (found.about != paths::kubelet_flags) out.push_back(std::move(found));
  return out;
}

Findings check_deprecated_apis(const CheckPlan& plan, const ReadPorts&) {
  return deprecated_uses(plan.upgrade.seen.deprecated, plan.upgrade.last());
}

Findings check_proxy_mode(const CheckPlan& plan, const ReadPorts&) {
  if (string_in(plan.upgrade.seen.proxy.value_or(Json()), "/mode") != "ipvs") return {};
  return {warning("KubeProxyMode",
                  "kube-proxy runs in the mode ipvs, which is being retired: Kubernetes plans to turn it off by default in v1.40",
                  "move to nftables before then: set `mode: nftables` in the KubeProxyConfiguration, "
                  "and run `kcluster reconfigure apply --config FILE` or `kcluster apply --file FILE`")};
}

Findings check_volume_types(const CheckPlan& plan, const ReadPorts&) {
  Findings out;
  for (const auto& [type, users] : plan.upgrade.seen.removed_volumes)
    for (const auto& row : removed_volume_types())
      if (row.field == type && row.minor <= plan.upgrade.last().minor)
        out.push_back(error("VolumeTypes",
                            fmt::format("from v1.{} on, kubelets cannot mount {} volumes: {}",
                                        row.minor, type, first_of(users)),
                            std::string(row.remedy)));
  return out;
}

/// One step beyond what was tested is usual while the network's next release is awaited. So is any
/// step if there is no release to move to.
Findings check_pod_network_version(const CheckPlan& plan, const ReadPorts&) {
  const auto& needs = plan.upgrade;
  const auto calico = Version::parse(needs.seen.versions.calico);
  const auto tested = calico ? newest_minor_for_calico(*calico) : std::nullopt;
  if (!tested || needs.last().minor <= *tested) return {};
  const auto what = fmt::format("Calico {} is only tested up to Kubernetes v1.{}, not with v1.{}",
                                calico->text(), *tested, needs.last().minor);
  if (*tested == releases_of("calico").back().newest)
    return {warning("PodNetworkVersion", what,
                    "kcluster knows no newer release; if Calico has one, upgrade to that first")};
  const bool one_step = needs.last().minor == needs.target.minor;
  return {finding(one_step ? Finding::Weight::warning : Finding::Weight::error, "PodNetworkVersion",
                  what, calico_remedy(needs, *tested))};
}

Findings check_stored_versions(const CheckPlan& plan, const ReadPorts&) {
  return stale_definitions(plan.upgrade.seen.definitions);
}

Findings check_webhooks(const CheckPlan& plan, const ReadPorts&) {
  Findings out;
  for (const auto& each : plan.upgrade.seen.webhooks)
    out.push_back(finding(each.concerns_cluster ? Finding::Weight::error : Finding::Weight::warning,
                          "AdmissionWebhooks", each.what, each.remedy));
  return out;
}

Findings check_budgets(const CheckPlan& plan, const ReadPorts&) {
  Findings out;
  for (const auto& budget : plan.upgrade.seen.budgets)
    out.push_back(warning(
        "DisruptionBudgets",
        fmt::format("PodDisruptionBudget {}/{} allows no disruption: a drain would wait for {}",
                    budget.space, budget.name, first_of(budget.pods)),
        "add a replica, or change the budget to allow one disruption"));
  return out;
}

Findings check_unseen(const CheckPlan& plan, const ReadPorts&) {
  Findings out;
  for (const auto& what : plan.upgrade.seen.unseen)
    out.push_back(
        warning("Unseen", "not checked: " + what, "this part is not covered by the checks"));
  return out;
}

}  // namespace kcluster
