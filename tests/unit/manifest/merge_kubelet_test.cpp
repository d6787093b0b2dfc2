#include "manifest/merge_kubelet.h"

#include <catch2/catch.hpp>

#include "manifest/kubelet_files.h"
#include "plan/components.h"

using namespace kcluster;

namespace {

/// The cluster says maxPods: 150, and the node has what kubeadm v1.29 wrote by default.
KubeletPlan upgrade() {
  Config config;
  config.cluster.kubernetes_version = "v1.29.4";
  const auto here = complete_kubelet(config);
  config.cluster.kubernetes_version = "v1.37.3";
  const auto defaults = complete_kubelet(config);
  config.kubelet = {{"maxPods", 150}, {"syncFrequency", "30s"}};
  config.kubelet = complete_kubelet(config);
  auto plan = plan_kubelet(config, {});
  plan.on_node = {here, defaults};
  return plan;
}

}  // namespace

TEST_CASE("a kubelet's defaults give way to the cluster's configuration without a word") {
  const auto plan = upgrade();
  CHECK(merge_kubelet(plan).config == plan.config);
  CHECK(merge_kubelet(plan).changes.empty());
}

TEST_CASE("a kubelet's own settings stay unless something counts more") {
  auto plan = upgrade();
  plan.on_node.config["maxPods"] = 250;
  plan.on_node.config["evictionHard"]["nodefs.available"] = "1%";
  int pods = 150;
  bool has_eviction = true;
  SECTION("by default") { pods = 250; }
  SECTION("a patch") {
    plan.patches = {{"kubeletconfiguration.yaml", "maxPods: 99"}};
    pods = 99;
  }
  SECTION("the Machines file") { plan.on_node.overrides["maxPods"] = 150; }
  SECTION("the phase alone") { plan.on_node.kept = KubeletEdits::unless_configured; }
  SECTION("a reset") {
    plan.on_node.kept = KubeletEdits::none;
    has_eviction = false;
  }
  const auto merged = merge_kubelet(plan);
  CHECK(merged.config["maxPods"] == pods);
  CHECK(merged.config.contains("evictionHard") == has_eviction);
  REQUIRE(merged.changes.size() == 2);
  CHECK(merged.changes[1].kept == (pods == 250));
}

TEST_CASE("an upgrade takes only kubeadm's outdated flags from the kubelet") {
  const auto plan = upgrade();
  CHECK(upgraded_kubelet_flags("A=\"--container-runtime-endpoint=unix:///a --node-ip=10.0.0.1 "
                               "--pod-infra-container-image=pause:3.9\"\n",
                               plan) == "A=\"--node-ip=10.0.0.1\"\n");
  CHECK(upgraded_kubelet_flags("A=\"--pod-infra-container-image=pause:3.9\"\n", plan) ==
        "A=\"\"\n");
}
