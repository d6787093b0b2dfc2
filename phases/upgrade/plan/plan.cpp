#include "phases/upgrade/plan/plan.h"

#include <algorithm>

#include "config/print.h"
#include "kubernetes/paths.h"
#include "kubernetes/traits.h"
#include "plan/components.h"
#include "plan/endpoint.h"
#include "plan/images.h"

namespace kcluster {
namespace {

constexpr unsigned kTogether = 20;  // with others behind a balancer; the node's grace is 50

AsidePlan plan_aside(const UpgradeOrigin& seen) {
  return {seen.pods, std::string(paths::upgrade) + "/aside", seen.cri_socket, seen.program,
          seen.other_control_planes.empty() ? kNoGrace : kTogether};
}

void plan_node(UpgradePlan& plan, const Config& settled, const Surroundings& around) {
  plan.pull = plan_pull(settled, images(settled));
  plan.etcd = plan_etcd(settled, around);
  plan.control_plane = plan_control_plane(settled, around);
  plan.kubelet = plan_kubelet(settled, around);
  plan.wait = plan_wait_control_plane(settled);
}

RenewalPlan plan_certificates_anew(const UpgradeSpec& spec, const Config& settled) {
  auto plan = plan_renewal(settled.cluster);
  plan.begun = std::chrono::floor<std::chrono::seconds>(spec.began);
  if (!does(spec.to, Trait::kubelet_client_is_admin)) drop_kubelet_client_group(plan);
  return plan;
}

void plan_cluster(UpgradePlan& plan, const Config& settled, const Surroundings& around) {
  plan.api = plan_api(settled);
  plan.control_plane_url = control_plane_url(settled);
  const auto is_local = [&](const std::string& version) {
    return gate_enabled(settled.cluster.feature_gates, kLocalKubeletGate, version);
  };
  const auto& spec = plan.spec;
  plan.kubelet_is_local = is_local(spec.to) && (spec.from == spec.to || !is_local(spec.from));
  plan.cluster = settled.cluster;
  plan.upload_config = plan_upload_config(settled);
  plan.coredns = plan_coredns(settled, around);
  plan.proxy = plan_proxy(settled, around);
}

}  // namespace

UpgradePlan plan_upgrade(const UpgradeSpec& spec, const Config& settled, const UpgradeOrigin& seen,
                         const Surroundings& around, const UpgradeSettings& choices) {
  UpgradePlan plan;
  plan.spec = spec;
  plan.node = seen.name;
  plan_node(plan, settled, around);
  plan_cluster(plan, settled, around);
  plan.here = plan_pods_here(seen.manifests, settled, around, choices.reset_manual_changes);
  plan.here.applies_configuration = spec.from == spec.to;
  plan.whole = choices.whole;
  plan.renew = choices.renew_certificates;
  plan.renewal = plan_certificates_anew(spec, settled);
  plan.etcd_upgraded = choices.upgrade_etcd && plan.etcd.local;
  plan.aside = plan_aside(seen);
  plan.etcd_client = seen.etcd;
  plan.backup = seen.backup;
  plan.backup.file = std::string(paths::upgrade) + "/before-" + spec.id + ".tar";
  plan.limit = choices.limit;
  plan.wait.components_limit = plan.wait.kubelet_limit = choices.limit;
  return plan;
}

}  // namespace kcluster
