#include <algorithm>
#include <catch2/catch.hpp>

#include "diagnosis/ailments.h"
#include "tests/unit/diagnosis/recorded.h"

namespace kcluster {
namespace {

using Names = std::vector<std::string>;

Names roots(const Examination& seen) {
  Names names;
  for (const auto& each : find_ailments(seen))
    if (each.root() && each.weight == AilmentRow::Weight::cause) names.push_back(each.name);
  return names;
}

std::string remedies(const Examination& seen) {
  std::string all;
  for (const auto& each : find_ailments(seen)) all += each.proof.remedy + "\n";
  return all;
}

bool has(const std::string& text, const char* part) { return text.find(part) != text.npos; }

MemberHealth peer(std::uint64_t id, const std::string& name, bool late) {
  MemberHealth made;
  made.member = {id, name, {"https://10.0.0.9:2380"}, {"https://10.0.0.9:2379"}, false};
  made.status = {std::nullopt, late ? "timed out" : "connection refused", true};
  made.late = late;
  return made;
}

void started(Examination& seen, int seconds_ago) {
  for (auto& each : seen.told.containers)
    each.container.started =
        std::chrono::nanoseconds((seen.now - Seconds(seconds_ago)).time_since_epoch()).count();
}

/// After a power cut: all containers run, and the members have not found each other.
Examination booted(int seconds_ago) {
  auto seen = healthy_node();
  started(seen, seconds_ago);
  seen.etcd.health->members.front().status.value->leader = 0;
  seen.etcd.health->members.push_back(peer(2, "node-2", false));
  seen.etcd.health->members.push_back(peer(3, "node-3", false));
  for (auto& each : seen.components) each.why = "connection refused";
  seen.api = {};
  return seen;
}

}  // namespace

TEST_CASE("who does not answer in time is no cause, and nothing is to be changed for it") {
  auto seen = healthy_node();
  seen.late = {{"etcd", "not answered in 10 s"}, {"kube-apiserver", "not answered in 10 s"}};
  seen.etcd.health.reset();
  seen.api = {};
  CHECK(roots(seen).empty());
  const auto all = find_ailments(seen);
  REQUIRE(all.size() == 1);
  CHECK(all[0].name == "not-answered");
  CHECK_FALSE(has(remedies(seen), "manifests"));
}

TEST_CASE("members that are late have lost no quorum") {
  auto seen = healthy_node();
  seen.etcd.health->members.push_back(peer(2, "node-2", true));
  seen.etcd.health->members.push_back(peer(3, "node-3", true));
  CHECK(find_ailments(seen).empty());
}

TEST_CASE("after a boot the control plane is starting, not down") {
  const auto seen = booted(85);
  CHECK(roots(seen) == Names{"starting"});
  CHECK(find_ailments(seen).front().proof.what == "starting for 85 s");
  for (const auto* harmful : {"manifests", "etcd restore", "node remove"}) {
    INFO(harmful);
    CHECK_FALSE(has(remedies(seen), harmful));
  }
}

TEST_CASE("what has not come up in minutes is not starting any more") {
  const auto found = roots(booted(900));
  CHECK(std::count(found.begin(), found.end(), "starting") == 0);
  CHECK(std::count(found.begin(), found.end(), "quorum-lost") == 1);
}

TEST_CASE("one node's etcd that has just started is not down while the others have a quorum") {
  auto seen = healthy_node();
  started(seen, 20);
  seen.etcd.health->members.front().status = {std::nullopt, "connection refused", true};
  for (std::uint64_t id : {2u, 3u}) {
    auto other = peer(id, "node-" + std::to_string(id), false);
    EtcdStatus status;
    status.leader = 2;
    other.status = {status, "", false};
    seen.etcd.health->members.push_back(other);
  }
  CHECK(roots(seen) == Names{"starting"});
}

TEST_CASE("a removed control plane that boots again is told one thing, to be reset") {
  auto seen = booted(30);
  let_exit(seen, "etcd", "error: the member has been permanently removed from the cluster");
  seen.told.containers[0].container.exit_code = 0;  // as etcd ends then
  seen.api.server = "https://192.168.1.21:6443";
  seen.api.node.registered = false;
  CHECK(roots(seen) == Names{"etcd-removed"});
}

TEST_CASE("a masked kubelet is unmasked before anything starts it") {
  auto seen = healthy_node();
  seen.kubelet.unit_file = "masked";
  seen.kubelet.active = seen.told.kubelet_active = false;
  seen.api.node.ready = false;
  CHECK(roots(seen) == Names{"kubelet-masked"});
  CHECK(has(find_ailments(seen).front().proof.remedy, "systemctl unmask kubelet &&"));
}

TEST_CASE("the kubelet that a package brought may exit until init or join") {
  Examination seen;
  seen.role = Examination::Role::none;
  seen.runtime.socket = "unix:///run/containerd/containerd.sock";
  seen.kubelet.has_config = seen.kubelet.has_kubeconfig = false;
  let_kubelet_say(seen,
                  "\"command failed\" err=\"failed to load kubelet config file, path: "
                  "/var/lib/kubelet/config.yaml, error: open /var/lib/kubelet/config.yaml: no such "
                  "file or directory\"");
  CHECK(find_ailments(seen).empty());
}

namespace {

/// A control plane on CRI-O whose first start got no further than its pods' sandboxes.
Examination without_pause_image() {
  auto seen = healthy_node();
  seen.runtime.socket = "unix:///var/run/crio/crio.sock";
  seen.told.containers.clear();
  seen.cni.configuration.clear();
  seen.cni.used = false;
  seen.runtime.network_ready = false;
  seen.api = {};
  seen.etcd.health.reset();
  seen.etcd.silence = "connection refused";
  for (auto& each : seen.components) each.why = "connection refused";
  seen.told.kubelet = {
      "E1122 08:00:00.000000     300 pod_workers.go:1324] \"Error syncing pod, skipping\" "
      "err=\"failed to \\\"CreatePodSandbox\\\" for \\\"etcd-node-1\\\": rpc error: code = Unknown "
      "desc = creating pod sandbox with name \\\"k8s_etcd-node-1_kube-system_0\\\": unable to pull "
      "image or OCI artifact: pull image err: initializing source "
      "docker://registry.k8s.io/pause:3.10.1: reading manifest 3.10.1 in registry.k8s.io/pause: "
      "manifest unknown\" pod=\"kube-system/etcd-node-1\""};
  return seen;
}

}  // namespace

TEST_CASE("CRI-O's missing pause image is the root, not a pod network that nobody has installed") {
  CHECK(roots(without_pause_image()) == Names{"sandbox-image"});
}

TEST_CASE("a missing pod network explains itself, and not what else is wrong") {
  auto seen = healthy_node();
  seen.cni.configuration.clear();
  seen.runtime.network_ready = false;
  seen.api.node.ready = false;
  seen.api.node.why = "container runtime network not ready: NetworkReady=false";
  seen.api.pods = {{"coredns-1", "kube-dns",
                    "0/1 nodes are available: 1 node(s) had untolerated "
                    "taint(s)"}};
  CHECK(roots(seen) == Names{"cni-unconfigured"});
  seen.api.pods.push_back({"coredns-2", "kube-dns", "CrashLoopBackOff"});
  CHECK(roots(seen) == Names{"cni-unconfigured", "dns"});
}

TEST_CASE("a lost CNI file follows from the pod network's stopped service, and from no other") {
  auto seen = healthy_node();
  seen.cni.configuration.clear();
  seen.runtime.network_ready = false;
  seen.services.units = {{"kcluster-pod-network.service", "enabled", false}};
  CHECK(roots(seen) == Names{"service-broken"});
  seen.services.units = {{"kcluster-pod-network.service", "disabled", true}};
  CHECK(roots(seen) == Names{"cni-unconfigured"});
  seen.services.units = {{"kcluster-virtual-ip.service", "enabled", false}};
  CHECK(roots(seen) == Names{"service-broken", "cni-unconfigured"});
}

TEST_CASE("a lost CNI file is found although CRI-O still calls the network ready") {
  auto seen = healthy_node();
  seen.runtime.socket = "unix:///var/run/crio/crio.sock";
  seen.cni.configuration.clear();
  CHECK(roots(seen) == Names{"cni-unconfigured"});
}

TEST_CASE("an old crun is named as what CRI-O cannot start containers with") {
  auto seen = healthy_node();
  seen.told.containers.pop_back();
  seen.told.kubelet = {
      "container create failed: unknown version specified "
      "pod=\"kube-system/kube-scheduler-node-1\""};
  CHECK(roots(seen) == Names{"oci-runtime"});
}

}  // namespace kcluster
