#include "phases/upgrade/inspect.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "host/environment.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/image_name.h"
#include "kubernetes/paths.h"
#include "node/kubelet.h"
#include "node/reach.h"
#include "observe/etcd.h"
#include "observe/membership.h"
#include "observe/node.h"
#include "observe/surroundings.h"
#include "observe/upgrade_node.h"
#include "phases/upgrade/objects.h"
#include "phases/upgrade/observe/upgrade.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

constexpr std::chrono::seconds kPatience{20};  // what is only busy is not yet unwell
constexpr Millis kComingUp = std::chrono::minutes(1);

void require_cluster(const SeenUpgrade& seen) {
  if (!seen.endpoint.empty() && seen.configuration) return;
  Error failure(seen.endpoint.empty() ? "no API server of the cluster responds"
                                      : "the cluster has no stored ClusterConfiguration",
                "check the cluster first: kcluster status");
  for (const auto& why : seen.unseen)
    failure.findings.push_back({Finding::Weight::error, "Unseen", "", why, ""});
  throw failure;
}

/// As it would have been written for the CoreDNS that runs now.
std::string unedited_corefile(const UpgradeView& view, const SeenVersions& running) {
  const auto& cluster = view.config.cluster;
  auto dns = plan_coredns(view.config, view.around);
  dns.version = version_of_addons(cluster.kubernetes_version.text(),
                                  cluster.dns.image_tag.empty() ? running.coredns : "",
                                  running.kube_proxy);
  return usual_corefile(dns);
}

UpgradeOrigin origin_of(const SeenUpgrade& seen, const Files& files) {
  const auto member = observe_membership(files);
  UpgradeOrigin origin;
  origin.name = member.node.name;
  origin.cri_socket = member.node.cri_socket;
  if (member.control_plane) {
    origin.advertise_address = member.control_plane->local_api.advertise_address;
    origin.secure_port = member.control_plane->local_api.bind_port;
  }
  origin.cluster = seen.configuration.value_or(ClusterConfiguration{});
  origin.kubelet = seen.kubelet.value_or(Json::object());
  origin.proxy = seen.proxy.value_or(Json::object());
  origin.kubelet_generated = !seen.kubelet || seen.kubelet_generated;
  origin.proxy_generated = !seen.proxy || seen.proxy_generated;
  return origin;
}

}  // namespace

SeenUpgrade look_before_upgrade(const Kubeconfig& cluster, const Ports& observed) {
  std::vector<std::string> unseen;
  StatusQuery query{read_only(observed), cluster, etcd_here(observed, unseen)};
  query.patience = kPatience;
  query.looks_ahead = true;
  auto seen = observe_upgrade(query, observed.cri);
  seen.unseen.insert(seen.unseen.begin(), unseen.begin(), unseen.end());
  require_cluster(seen);
  return seen;
}

SeenUpgrade look_once_settled(const Kubeconfig& cluster, const Ports& observed) {
  auto seen = look_before_upgrade(cluster, observed);
  if (seen.faults.empty()) return seen;
  attempt([&] {
    observed.clock.await(
        "every component to be healthy", kComingUp, [&]() -> std::optional<std::string> {
          seen = look_before_upgrade(cluster, observed);
          if (seen.faults.empty()) return std::nullopt;
          return fmt::format("{} on {}", seen.faults.front().component, seen.faults.front().node);
        });
    return true;
  });
  return seen;
}

UpgradeView upgrade_view(const SeenUpgrade& seen, const std::string& version,
                         const Ports& observed) {
  UpgradeView view{upgraded_config(origin_of(seen, observed.files), version, {}), {}};
  view.around = observe_surroundings(view.config, observed.files, observed.system, environment());
  return view;
}

UpgradePlan plan_on_node(const UpgradeSpec& spec, const UpgradeView& view,
                         const UpgradeOrigin& origin, const UpgradeSettings& choices,
                         const Files& files) {
  auto plan = plan_upgrade(spec, view.config, origin, view.around, choices);
  auto kept = spec.from == spec.to ? KubeletEdits::unless_default : KubeletEdits::all;
  if (choices.reset_manual_changes) kept = KubeletEdits::none;
  keep_kubelet_edits(plan.cluster, spec.from, kept, files, plan.kubelet);
  return plan;
}

UpgradePlan preview_plan(const SeenUpgrade& seen, const std::string& version,
                         const UpgradeSettings& choices, const Ports& observed) {
  auto origin = origin_of(seen, observed.files);
  origin.manifests = manifests_here(observed.files);
  auto from = image_tag(pod_image(manifest_pod(observed.files, "kube-apiserver"), "kube-apiserver"));
  if (from.empty()) from = origin.cluster.kubernetes_version.text();
  return plan_on_node({"", from, version, {}}, upgrade_view(seen, version, observed), origin,
                      choices, observed.files);
}

CheckPlan upgrade_check_plan(const UpgradeView& present, SeenUpgrade seen, const Version& target,
                             const UpgradeChoices& choices, const Ports& observed) {
  const auto here = observe_node(observed.files, observed.system, observed.cri,
                                 present.config.init.node.cri_socket);
  auto aimed = present.config;
  aimed.cluster.kubernetes_version = target.text();
  auto plan = plan_checks(aimed, here, Beginning::resumed);
  const auto kubelet = attempt([&] {
    const auto path = kubelet_config_file(observed.files);
    return first_mapping(observed.files.read(path).value_or(""), path).value_or(Json());
  });
  if (choices.manual_changes_kept && kubelet && value_in(*kubelet, "/failCgroupV1") == false)
    plan.fail_cgroup_v1 = false;
  auto corefile = unedited_corefile(present, seen.versions);
  plan.upgrade = plan_upgrade_needs(std::move(seen), target, choices, std::move(corefile));
  return plan;
}

}  // namespace kcluster
