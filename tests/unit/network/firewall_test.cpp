#include "phases/network/firewall.h"

#include <catch2/catch.hpp>

#include "base/json_in.h"
#include "base/text.h"
#include "cri/memory_cri.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "kubernetes/firewall.h"
#include "kubernetes/paths.h"
#include "kubernetes/pod_networks.h"
#include "node/cluster_objects.h"
#include "phases/network/bridge.h"
#include "status/pod_network.h"
#include "tests/support/fake_api.h"

namespace kcluster {
namespace {

constexpr const char* kPods = "10.244.0.0/16";

struct FirewallCluster {
  std::shared_ptr<FakeApi> http = std::make_shared<FakeApi>();
  std::shared_ptr<MemoryCri> cri = std::make_shared<MemoryCri>();
  MemoryClock clock;
  MemoryFiles files;
  MemorySystem system;
  Report report;
  Client api{http, {&clock, Seconds(60)}};
  std::string told;
  Tell tell = [this](const Event& event) { told += event.text + "\n"; };
  PodNetworkPlan plan;

  FirewallCluster() {
    system.machine.unit_files["kubelet"] = "enabled";
    http->put(kProxyDaemonSet, {{"metadata", {{"name", "kube-proxy"}}}});
    plan.firewall.may_pull = true;
  }

  std::optional<bool> settle() {
    Ports ports{files, system, clock, report};
    ports.cri = [this](const std::string&) { return cri; };
    ports.tell = tell;
    return settle_firewall(plan, api, ports);
  }

  void guard() { guard_pods({*parse_cidr("10.244.1.0/24")}, files, system, tell); }

  void run_pods() {
    files.write(paths::cni_config, "{}", {0644});
    system.machine.facts.addresses.push_back({kBridgeInterface, "10.244.1.1", 24, true});
  }

  /// The input of the last iptables-restore.
  std::string restored() const {
    std::string input;
    for (const auto& change : system.changes())
      if (!change.argv.empty() && change.argv.front() == "sh") input = change.argv.back();
    return input;
  }

  SeenPodNetwork look() const { return look_at_pod_network(api, logs_in(files), clock.now()); }
};

}  // namespace

TEST_CASE("a new network gets the firewall, and a running one only if that is asked for") {
  FirewallCluster c;
  CHECK(c.settle() == true);
  CHECK(c.cri->has_image(firewall::image));
  share_bridge(kPods, c.api);
  CHECK(c.settle() == std::nullopt);
  c.plan.firewall.chosen = true;
  CHECK(c.settle() == true);
  share_bridge(kPods, c.api, {}, true);
  share_bridge(kPods, c.api, {4789});
  CHECK(has_firewall(c.api));
}

TEST_CASE("a firewall that could not run is left out with a warning, or refused if it was chosen") {
  FirewallCluster c;
  c.plan.firewall.may_pull = false;
  CHECK(c.settle() == std::nullopt);
  CHECK_THAT(c.told, Catch::Contains("lacks the firewall's image"));
  c.plan.firewall.chosen = true;
  CHECK_THROWS_WITH(c.settle(), Catch::Contains(firewall::image));

  c.plan.firewall = {.may_pull = true};
  c.api.remove(kProxyDaemonSet);
  CHECK(c.settle() == std::nullopt);
  CHECK_THAT(c.told, Catch::Contains("it has no kube-proxy"));
}

TEST_CASE("the firewall is not added beside the user's own kube-router") {
  FirewallCluster c;
  c.http->put("/apis/apps/v1/daemonsets/kube-router", {{"metadata", {{"name", "kube-router"}}}});
  c.plan.firewall.chosen = true;
  CHECK_THROWS_WITH(c.settle(), Catch::Contains("two firewalls"));
}

TEST_CASE("manual edits of the firewall's DaemonSet stay until its version is outdated") {
  FirewallCluster c;
  const auto* image = "/spec/template/spec/containers/0/image";
  const auto after_edit = [&](const char* version) {
    c.api.change(firewall::daemon_set_path, [&](Json& set) {
      set[Json::json_pointer(image)] = "own:1";
      set["metadata"]["labels"]["app.kubernetes.io/version"] = version;
    });
    install_firewall(kPods, "10.96.0.0/12", c.api);
    return string_in(c.api.get(firewall::daemon_set_path).value(), image);
  };
  install_firewall(kPods, "10.96.0.0/12", c.api);
  CHECK(after_edit(firewall::version) == "own:1");
  CHECK(after_edit("v99.0.0") == "own:1");
  CHECK(after_edit("v2.0.0") == firewall::image);
  CHECK_THAT(firewall::image, Catch::EndsWith(std::string(":") + firewall::version));
}

TEST_CASE("the guard starts at once on a node without pods, and else at the next boot") {
  FirewallCluster c;
  const bool has_pods = GENERATE(false, true);
  if (has_pods) c.run_pods();
  c.guard();
  CHECK(c.system.active(firewall::guard_unit) != has_pods);
  CHECK(c.system.unit_file_state(firewall::guard_unit) == "enabled");
  const auto changes = c.system.changes().size();
  c.guard();
  CHECK(c.system.changes().size() == changes);
}

TEST_CASE("only the rules of our own firewall are removed, and only once it has stopped") {
  FirewallCluster c;
  c.system.machine.ipsets = {"KUBE-SRC-A", "inet6:kube-router-local-pods", "KUBE-CLUSTER-IP"};
  c.system.machine.programs["iptables -w 5 -S"].out =
      "-N KUBE-FORWARD\n-N KUBE-ROUTER-FORWARD\n-N KUBE-POD-FW-A\n"
      "-A FORWARD -m comment --comment \"kube-router netpol\" -j KUBE-ROUTER-FORWARD\n"
      "-A FORWARD -j KUBE-FORWARD\n-A KUBE-ROUTER-FORWARD -d 10.244.1.2/32 -j KUBE-POD-FW-A\n";
  remove_stopped_firewall(c.files, c.system, c.tell);
  remove_firewall(c.files, c.system, c.tell);
  CHECK(c.system.changes().empty());

  c.guard();
  c.files.write("/proc/77/comm", "kube-router\n", {0444});
  remove_stopped_firewall(c.files, c.system, c.tell);
  CHECK(c.restored().empty());

  c.files.write("/proc/77/comm", "kube-proxy\n", {0444});
  remove_stopped_firewall(c.files, c.system, c.tell);
  CHECK(c.restored() ==
        "*filter\n-D FORWARD -m comment --comment \"kube-router netpol\" -j KUBE-ROUTER-FORWARD\n"
        "-F KUBE-ROUTER-FORWARD\n-F KUBE-POD-FW-A\n-X KUBE-ROUTER-FORWARD\n-X KUBE-POD-FW-A\n"
        "COMMIT\n");
  CHECK(c.system.ipsets() == std::vector<std::string>{"KUBE-CLUSTER-IP"});
  CHECK_FALSE(c.files.look(firewall::guard_path));
}

TEST_CASE("status tells a network without a firewall from one whose firewall is gone") {
  FirewallCluster c;
  CHECK_FALSE(c.look().lacks_firewall);
  share_bridge(kPods, c.api);
  c.http->put("/apis/networking.k8s.io/v1/networkpolicies/a", {{"metadata", {{"name", "a"}}}});
  CHECK(c.look().lacks_firewall);
  CHECK_THAT(unenforced_policies(c.look(), c.api).value().remedy,
             Catch::Contains("--pod-network bridge --network-policies=true"));

  share_firewall(true, c.api);
  const auto seen = c.look();
  CHECK_FALSE(seen.lacks_firewall);
  CHECK_FALSE(unenforced_policies(seen, c.api));
  REQUIRE(seen.findings.size() == 1);
  CHECK_THAT(seen.findings.front().what, Catch::Contains("is gone"));
}

TEST_CASE("status names a ready node on which the firewall has no pod") {
  FirewallCluster c;
  share_bridge(kPods, c.api, {}, true);
  c.http->answer("/apis/apps/v1/daemonsets", {200, R"({"items": [
    {"metadata": {"name": "kube-proxy"}, "status": {"desiredNumberScheduled": 1}},
    {"metadata": {"name": "kcluster-firewall", "namespace": "kube-system"},
     "status": {"observedGeneration": 2, "desiredNumberScheduled": 0, "numberReady": 0}}]})"});
  c.http->put("/api/v1/nodes/n1", Json::parse(R"({
    "metadata": {"name": "n1", "creationTimestamp": "2000-01-01T00:00:00Z"},
    "status": {"conditions": [{"type": "Ready", "status": "True"}]}})"));
  const auto findings = c.look().findings;
  REQUIRE(findings.size() == 1);
  CHECK_THAT(findings.front().what, Catch::Contains("has no pod on n1"));
}

}  // namespace kcluster
