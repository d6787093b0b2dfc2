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
  plan.on_node = {here, defaults, here};
  return plan;
}

}  // namespace

TEST_CASE("settings that only the ConfigMap has reach a node when they are asked for") {
  auto plan = upgrade();
  plan.on_node.kept = GENERATE(KubeletEdits::all, KubeletEdits::unless_default,
                               KubeletEdits::unless_configured, KubeletEdits::none);
  const bool is_asked = plan.on_node.kept != KubeletEdits::all;
  auto expected = is_asked ? plan.config : plan.on_node.defaults;
  expected["containerRuntimeEndpoint"] = plan.cri_socket;
  const auto merged = merge_kubelet(plan);
  CHECK(merged.config == expected);
  REQUIRE(merged.changes.size() == 2);
  for (const auto& change : merged.changes) CHECK(change.kept != is_asked);
}

TEST_CASE("a node's cgroup driver stays, even if it is the default and the ConfigMap has another") {
  auto plan = upgrade();
  plan.config["cgroupDriver"] = "cgroupfs";
  plan.on_node.kept =
      GENERATE(KubeletEdits::all, KubeletEdits::unless_configured, KubeletEdits::none);
  CHECK(merge_kubelet(plan).config["cgroupDriver"] == "systemd");
  CHECK(merge_kubelet(plan).changes.front().rule == ChangeRule::identity);
}

TEST_CASE("failCgroupV1 in the ConfigMap reaches a kubelet that would not start without it") {
  auto plan = upgrade();
  plan.config["failCgroupV1"] = false;
  CHECK(merge_kubelet(plan).config["failCgroupV1"] == false);
  CHECK_FALSE(merge_kubelet(plan).changes.front().kept);
  plan.minor = 34;
  CHECK_FALSE(merge_kubelet(plan).config.contains("failCgroupV1"));
}

TEST_CASE("the runtime's socket is the one that the kubelet uses now") {
  auto plan = upgrade();
  plan.cri_socket = "unix:///flag.sock";
  plan.on_node.config["containerRuntimeEndpoint"] = "unix:///file.sock";
  CHECK(merge_kubelet(plan).config["containerRuntimeEndpoint"] == "unix:///file.sock");
  plan.on_node.has_socket_flag = true;  // which the upgrade removes
  CHECK(merge_kubelet(plan).config["containerRuntimeEndpoint"] == "unix:///flag.sock");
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
  REQUIRE(merged.changes.size() == 3);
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
