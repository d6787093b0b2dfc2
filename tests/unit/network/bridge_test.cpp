#include "phases/network/bridge.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "base/error.h"
#include "base/text.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "host/pod_routes.h"
#include "kube/kubeconfig.h"
#include "kube/watch.h"
#include "kubernetes/paths.h"
#include "manifest/units.h"
#include "phases/network/bridge_watch.h"
#include "pki/certificate.h"
#include "status/pod_network.h"
#include "tests/support/fake_api.h"
#include "tests/support/mortal_files.h"

namespace kcluster {
namespace {

constexpr const char* kConflist = "/etc/cni/net.d/10-kcluster.conflist";
constexpr const char* kTimer = "/etc/systemd/system/kcluster-pod-network.timer";
constexpr const char* kService = "/etc/systemd/system/kcluster-pod-network.service";

Machine machine() {
  Machine made;  // node-1, eth0 192.168.1.20/24
  made.unit_files["kubelet"] = "enabled";
  return made;
}

PodRoute route(const char* pods, const char* via) { return {*parse_cidr(pods), *parse_ip(via)}; }

/// A cluster of two nodes that the first of them looks at.
struct Bridge {
  std::shared_ptr<FakeApi> http = std::make_shared<FakeApi>();
  MemoryClock clock;
  MemoryFiles files;
  MemorySystem system{machine()};
  Client api{http, {&clock, Seconds(60)}};
  BridgePlan plan{"n1", "/usr/bin/kcluster"};
  std::vector<Event> events;
  Tell tell = [this](const Event& event) { events.push_back(event); };

  Bridge() {
    files.write("/proc/net/route",
                "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\n"
                "eth0\t00000000\t0101A8C0\t0003\t0\t0\t0\t00000000\n"
                "eth0\t0001A8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\n",
                {0444});
    node("n1", {"10.244.0.0/24"}, "192.168.1.20", "2026-01-01T00:00:00Z");
    node("n2", {"10.244.1.0/24"}, "192.168.1.21", "2026-01-01T00:01:00Z");
    share_bridge("10.244.0.0/16", api);
  }
  void node(const std::string& name, const Json& ranges, const char* ip, const char* made) {
    http->put("/api/v1/nodes/" + name,
              {{"apiVersion", "v1"},
               {"kind", "Node"},
               {"metadata", {{"name", name}, {"creationTimestamp", made}}},
               {"spec", {{"podCIDRs", ranges}}},
               {"status", {{"addresses", {{{"type", "InternalIP"}, {"address", ip}}}}}}});
  }
  BridgeWork sync() { return sync_bridge(plan, api, files, system, clock, tell); }
  void whole() { bridge_network(plan, api, files, system, clock, tell); }
  std::size_t warnings() const {
    return static_cast<std::size_t>(
        std::count_if(events.begin(), events.end(),
                      [](const Event& event) { return event.kind == Event::Kind::warning; }));
  }
};

std::string node_event(const char* type, const char* name, const char* pods, const char* ip) {
  const Json node{{"metadata", {{"name", name}, {"resourceVersion", "77"}}},
                  {"spec", {{"podCIDRs", {pods}}}},
                  {"status", {{"addresses", {{{"type", "InternalIP"}, {"address", ip}}}}}}};
  return Json{{"type", type}, {"object", node}}.dump() + "\n";
}

/// Its API server serves one scripted watch after the other; then the watcher is interrupted.
struct WatchedBridge : Bridge, Http {
  std::deque<std::function<Response(const Request&)>> watches;
  mutable int lists = 0;

  Response get(const std::string& path) const override {
    lists += path.starts_with("/api/v1/nodes") ? 1 : 0;
    return http->get(path);
  }
  Response send(const Request& request) override {
    if (request.path.starts_with("/api/v1/nodes/")) return http->send(request);
    if (watches.empty()) throw Interrupted();
    const auto next = watches.front();
    watches.pop_front();
    return next(request);
  }

  void watch() {
    const auto key = Key::make(Algorithm::ecdsa_p256);
    CertificateSpec spec;
    spec.subject.common_name = "system:node:n1";
    Kubeconfig kubelet{"kubernetes", "n1", "https://192.168.1.20:6443", "pem"};
    kubelet.certificate = Certificate::authority(spec, key).pem();
    kubelet.key = std::make_shared<const Secret>(key.pem());
    files.write(paths::kubelet_conf, kubeconfig_text(kubelet), {0600});
    Report report;
    const Dial dial = [this](const Endpoint&) { return std::shared_ptr<Http>(http, this); };
    Ports ports{files, system, clock, report, dial, {}, {}, tell, {}};
    watch_bridge(ports);
    CHECK(watches.empty());
  }
};

}  // namespace

TEST_CASE("the cluster says that its pods are bridged, to nodes and to those who join") {
  Bridge b;
  CHECK(bridge_wanted(b.api));
  CHECK(*bridge_ranges(b.api) == std::vector<Cidr>{*parse_cidr("10.244.0.0/16")});
  const auto binding = *b.http->object(
      "/apis/rbac.authorization.k8s.io/v1/namespaces/kube-system/rolebindings/"
      "kcluster:pod-network");
  CHECK(binding["subjects"].size() == 2);
  const auto role =
      *b.http->object("/apis/rbac.authorization.k8s.io/v1/clusterroles/kcluster:pod-network");
  CHECK(
      role["rules"] ==
      Json::parse(R"([{"apiGroups": [""], "resources": ["nodes"], "verbs": ["list", "watch"]}])"));
  const auto before = b.http->changes().size();
  share_bridge("10.244.0.0/16", b.api);
  CHECK(b.http->changes().size() == before);
}

TEST_CASE("without that word a cluster is not bridged, and nothing is done to the node") {
  Bridge b;
  b.api.remove("/api/v1/namespaces/kube-system/configmaps/kcluster-pod-network");
  CHECK_FALSE(bridge_wanted(b.api));
  CHECK_THROWS_WITH(b.sync(), Catch::Contains("does not use kcluster's bridge network"));
  CHECK_FALSE(b.files.look(kConflist));
  CHECK(b.system.changes().empty());
}

TEST_CASE("a word that holds no ranges is an error") {
  Bridge b;
  share_bridge("everything", b.api);
  CHECK_THROWS_WITH(bridge_wanted(b.api), Catch::Contains("everything"));
}

TEST_CASE("a node gets its CNI configuration, its routes and its service; a second run nothing") {
  Bridge b;
  b.whole();
  const auto config = Json::parse(*b.files.read(kConflist));
  const auto& bridge = config["plugins"][0];
  CHECK(bridge["ipMasq"] == false);
  CHECK(bridge["hairpinMode"] == true);
  CHECK(bridge["ipam"]["ranges"] == Json::parse(R"([[{"subnet": "10.244.0.0/24"}]])"));
  CHECK(b.system.pod_routes() == std::vector<PodRoute>{route("10.244.1.0/24", "192.168.1.21")});
  REQUIRE(b.system.masquerades().size() == 1);
  CHECK(*b.files.read(kService) == keeper_service("/usr/bin/kcluster"));
  CHECK(b.system.active("kcluster-pod-network.service"));
  CHECK(b.system.unit_file_state("kcluster-pod-network.service") == "enabled");
  const auto files = b.files.changes().size(), rest = b.system.changes().size();
  b.whole();
  CHECK(b.files.changes().size() == files);
  CHECK(b.system.changes().size() == rest);
}

TEST_CASE("new pods get the MTU of the node's link, less the tunnel's headers") {
  Bridge b;
  b.system.machine.facts.addresses.back().mtu = 9000;
  b.sync();
  CHECK(Json::parse(*b.files.read(kConflist))["plugins"][0]["mtu"] == 9000);
  share_tunnel({4789}, b.api);
  b.sync();
  CHECK(Json::parse(*b.files.read(kConflist))["plugins"][0]["mtu"] == 8950);
}

TEST_CASE("pods from before the tunnel get its MTU, inside first") {
  Bridge b;
  auto& programs = b.system.machine.programs;
  programs["ip -json link show master kcluster0"] = {0, R"([
      {"ifname": "old", "mtu": 1500, "link_index": 2, "link_netnsid": 7},
      {"ifname": "new", "mtu": 1450, "link_index": 2, "link_netnsid": 0},
      {"ifname": "of-no-pod", "mtu": 1500}])"};
  programs["ip -json netns list"] = {0, R"([{"name": "cni-a", "id": 0}, {"name": "cni-b", "id": 7}])"};
  const auto commands = [&] {
    std::vector<std::string> lines;
    for (const auto& change : b.system.changes())
      if (change.kind == SystemChange::Kind::run) lines.push_back(join(change.argv, " "));
    return lines;
  };
  b.sync();
  CHECK(commands().empty());
  share_tunnel({4789}, b.api);
  SECTION("both ends") {
    b.sync();
    REQUIRE(commands().size() == 2);
    CHECK_THAT(commands().front(), Catch::EndsWith("ip -netns cni-b link set dev if2 mtu 1450"));
    CHECK(commands().back() == "ip link set dev old mtu 1450");
    CHECK(b.warnings() == 0);
  }
  SECTION("a pod that cannot be changed keeps its link, and is warned of") {
    programs["systemd-run"] = {1, "", "Operation not permitted"};
    b.sync();
    CHECK(commands().size() == 1);
    CHECK(b.warnings() == 1);
  }
}

TEST_CASE("a cluster that moves to Calico is told of the outage, and not to begin the move") {
  Bridge b;
  b.http->put("/apis/networking.k8s.io/v1/networkpolicies/deny", {{"metadata", {{"name", "deny"}}}});
  REQUIRE(unenforced_policies({}, b.api));
  mark_bridge_as_leaving(b.api);
  CHECK_FALSE(unenforced_policies({}, b.api));
  const auto findings = look_at_pod_network(b.api, logs_in(b.files), b.clock.now()).findings;
  REQUIRE(findings.size() == 1);
  CHECK_THAT(findings.front().what, Catch::Contains("stay stopped"));
}

TEST_CASE("a node on this segment keeps its direct route until it announces its tunnel") {
  Bridge b;
  b.node("far", {"10.244.2.0/24"}, "172.16.0.5", "2026-01-01T00:02:00Z");
  share_tunnel({4789}, b.api);
  b.whole();
  const PodRoute far{*parse_cidr("10.244.2.0/24"), *parse_ip("10.244.2.0"), 1450};
  CHECK(b.system.pod_routes() == std::vector{route("10.244.1.0/24", "192.168.1.21"), far});
  CHECK(b.system.tunnel()->nodes.size() == 2);
  CHECK(bridge_node(*b.api.get("/api/v1/nodes/n1")).tunnel == TunnelEnd{4789, 1450, true});

  BridgeWork other;
  other.tunnel = Tunnel{{}, 4789, 1350};
  announce_tunnel("n2", other, b.api);
  b.sync();
  const PodRoute near{*parse_cidr("10.244.1.0/24"), *parse_ip("10.244.1.0"), 1350};
  CHECK(b.system.pod_routes() == std::vector{near, far});
  const auto changes = b.system.changes().size();
  b.whole();
  CHECK(b.system.changes().size() == changes);

  share_tunnel({}, b.api);  // as after the restore of an older backup
  b.whole();
  CHECK_FALSE(b.system.tunnel());
  CHECK(b.system.pod_routes() == std::vector{route("10.244.1.0/24", "192.168.1.21")});
  CHECK(bridge_node(*b.api.get("/api/v1/nodes/n1")).tunnel == TunnelEnd{});
}

TEST_CASE("a new tunnel has checksum offload, but not on a machine with a vmxnet3 card") {
  Bridge b;
  share_bridge("10.244.0.0/16", b.api, {4789});
  b.files.write("/sys/bus/pci/drivers/vmxnet3/bind", "", {});
  b.whole();
  CHECK(b.system.tunnel()->offload);
  CHECK_FALSE(tunnel_without_offload(b.api));
  b.files.make_dir("/sys/bus/pci/drivers/vmxnet3/0000:0b:00.0", 0755);
  b.whole();
  CHECK_FALSE(b.system.tunnel()->offload);
  CHECK(shared_tunnel(b.api).is_followed_by(bridge_node(*b.api.get("/api/v1/nodes/n1")).tunnel));
}

TEST_CASE("a tunnel from before the setting stays without offload until the user chooses") {
  Bridge b;
  CHECK_FALSE(tunnel_without_offload(b.api));
  b.api.change("/api/v1/namespaces/kube-system/configmaps/kcluster-pod-network",
               [](Json& map) { map["data"]["kind"] = "vxlan"; });
  share_bridge("10.244.0.0/16", b.api, {8472});
  b.whole();
  CHECK_FALSE(b.system.tunnel()->offload);
  CHECK_THAT(tunnel_without_offload(b.api).value().remedy,
             Catch::Contains("--pod-network vxlan:8472 --tunnel-checksum-offload=true"));
  const bool chosen = GENERATE(true, false);
  share_tunnel({8472, chosen}, b.api);
  share_bridge("10.244.0.0/16", b.api, {8472});
  b.whole();
  CHECK(b.system.tunnel()->offload == chosen);
  CHECK_FALSE(tunnel_without_offload(b.api));
}

TEST_CASE("the watcher learns of a change of offload from another node, but takes the cluster's") {
  WatchedBridge b;
  share_tunnel({4789, false}, b.api);
  const auto announce = [&](const char* text, const Request& watch) {
    auto event = Json::parse(node_event("MODIFIED", "n2", "10.244.1.0/24", "192.168.1.21"));
    event["object"]["metadata"]["annotations"]["kcluster/vxlan"] = text;
    watch.stream(event.dump() + "\n");
  };
  b.watches = {[&](const Request& watch) {
    announce("4789 1400 offload", watch);
    CHECK_FALSE(b.system.tunnel()->offload);
    announce("4789 1450", watch);
    share_tunnel({4789, true}, b.api);
    announce("4789 1450 offload", watch);
    CHECK(b.system.tunnel()->offload);
    return Response{200};
  }};
  b.watch();
}

TEST_CASE("routes follow the nodes that join and leave") {
  Bridge b;
  b.sync();
  b.node("n3", {"10.244.2.0/24"}, "192.168.1.22", "2026-01-01T00:02:00Z");
  b.sync();
  CHECK(b.system.pod_routes().size() == 2);
  b.api.remove("/api/v1/nodes/n2");
  const auto work = b.sync();
  CHECK(b.system.pod_routes() == std::vector<PodRoute>{route("10.244.2.0/24", "192.168.1.22")});
  CHECK(work.remove.size() == 1);
}

TEST_CASE("a node elsewhere is warned of, and the way to the others is there") {
  Bridge b;
  b.node("n3", {"10.244.2.0/24"}, "198.51.100.7", "2026-01-01T00:02:00Z");
  const auto work = b.sync();
  CHECK(work.findings.size() == 1);
  CHECK(b.warnings() == 1);
  CHECK(b.system.pod_routes().size() == 1);
}

TEST_CASE("a node's address that the kernel refuses stops neither other routes nor masquerading") {
  struct Refusing : MemorySystem {
    using MemorySystem::MemorySystem;
    void set_pod_route(const PodRoute& wanted) override {
      if (wanted.via.text() == "192.168.1.255") throw RefusedGateway("Invalid argument");
      MemorySystem::set_pod_route(wanted);
    }
  } system{machine()};
  Bridge bridge;
  bridge.node("bad", {"10.244.2.0/24"}, "192.168.1.255", "2025-01-01T00:00:00Z");
  sync_bridge(bridge.plan, bridge.api, bridge.files, system, bridge.clock, bridge.tell);
  CHECK(system.pod_routes() == std::vector{route("10.244.1.0/24", "192.168.1.21")});
  CHECK(system.masquerades().size() == 1);
  CHECK(bridge.warnings() == 1);
}

TEST_CASE("an address that no machine can have never becomes the end of a tunnel") {
  for (const auto* address : {"0.0.0.0", "127.0.0.1", "224.0.0.1", "255.255.255.255", "fe80::1"})
    CHECK(bridge_node({{"status", {{"addresses", {{{"type", "InternalIP"}, {"address", address}}}}}}})
              .addresses.empty());
}

TEST_CASE("of two nodes with one range the older has it, whatever their names") {
  Bridge b;
  b.node("a0", {"10.244.1.0/24"}, "192.168.1.66", "2026-02-01T00:00:00Z");
  const auto work = b.sync();
  REQUIRE(work.findings.size() == 1);
  CHECK(work.findings[0].name == "node a0");
  CHECK(b.system.pod_routes() == std::vector<PodRoute>{route("10.244.1.0/24", "192.168.1.21")});
}

TEST_CASE("nodes that are no nodes are passed over") {
  Bridge b;
  b.http->put("/api/v1/nodes/odd", {{"apiVersion", "v1"},
                                    {"kind", "Node"},
                                    {"metadata", {{"name", "odd"}, {"creationTimestamp", 7}}},
                                    {"spec", {{"podCIDRs", {1, "x", {{"a", "b"}}}}}},
                                    {"status", {{"addresses", "none"}}}});
  CHECK(b.sync().findings.empty());
  CHECK(b.system.pod_routes().size() == 1);
}

TEST_CASE("a node without a range is waited for, then named with the reason") {
  Bridge b;
  b.node("n1", Json::array(), "192.168.1.20", "2026-01-01T00:00:00Z");
  CHECK_THROWS_WITH(b.sync(), Catch::Contains("n1") && Catch::Contains("has not assigned one"));
  b.plan.limit = Seconds(0);
  CHECK_THROWS_WITH(b.sync(), Catch::Contains("has no pod subnet yet"));
  CHECK_FALSE(b.files.look(kConflist));
}

TEST_CASE("where systemd drives no kubelet the files are written and a warning is told") {
  Bridge b;
  b.system.machine.unit_files.clear();
  b.whole();
  CHECK(b.warnings() == 1);
  CHECK(b.files.look(kService));
  CHECK_FALSE(b.system.active("kcluster-pod-network.service"));
}

TEST_CASE("a kcluster that moved is found again by its service") {
  Bridge b;
  b.whole();
  b.plan.program = "/opt/new kcluster/100%";
  b.whole();
  CHECK(b.files.read(kService)->find("ExecStart=\"/opt/new kcluster/100%%\" pod-network sync") !=
        std::string::npos);
  CHECK(b.system.changes().back().action == UnitAction::restart);
}

TEST_CASE("the timer of an earlier release gives way to the service, wherever that is cut off") {
  const auto last = GENERATE(1U, 2U, 3U);
  Bridge b;
  b.files.write(kService, "[Service]\nType=oneshot\n", {0644});
  b.files.write(kTimer, "[Timer]\n", {0644});
  b.system.machine.unit_files["kcluster-pod-network.timer"] = "enabled";
  b.system.machine.active.insert("kcluster-pod-network.timer");
  MortalFiles mortal(b.files, last);
  try {
    keep_bridge(b.plan, mortal, b.system, b.tell);
  } catch (const Crash&) {
    REQUIRE(has_bridge_timer(b.files));
    keep_bridge(b.plan, b.files, b.system, b.tell);
  }
  CHECK_FALSE(has_bridge_timer(b.files));
  CHECK_FALSE(b.system.active("kcluster-pod-network.timer"));
  CHECK(b.system.active("kcluster-pod-network.service"));
}

TEST_CASE("the watcher follows the nodes, and lists them only once") {
  WatchedBridge b;
  b.watches = {
      [&](const Request& watch) {
        CHECK(b.system.pod_routes().size() == 1);
        const auto added = node_event("ADDED", "n3", "10.244.2.0/24", "192.168.1.22");
        watch.stream(added.substr(0, 20));
        watch.stream(added.substr(20) + node_event("DELETED", "n2", "", ""));
        CHECK(b.system.pod_routes() == std::vector{route("10.244.2.0/24", "192.168.1.22")});
        b.clock.advance(kWatchTime);
        return Response{200};
      },
      [&](const Request& watch) {
        CHECK_THAT(watch.path, Catch::Contains("resourceVersion=77"));
        b.clock.advance(kWatchTime);
        return Response{200};
      }};
  b.watch();
  CHECK(b.lists == 1);
}

TEST_CASE("the watcher repairs its node without asking the API server, and warns once") {
  WatchedBridge b;
  b.node("n3", {"10.244.2.0/24"}, "198.51.100.7", "2026-01-01T00:02:00Z");
  b.watches = {[&](const Request& watch) {
    b.system.remove_pod_route(b.system.pod_routes().at(0));
    b.clock.advance(Seconds(10));
    watch.stream("");
    CHECK(b.system.pod_routes().size() == 1);
    CHECK(b.lists == 1);
    return Response{200};
  }};
  b.watch();
  CHECK(b.warnings() == 1);
}

TEST_CASE("the watcher leaves a node alone once kubeadm has reset it") {
  WatchedBridge b;
  b.watches = {[&](const Request& watch) {
    const auto kubeconfig = *b.files.read(paths::kubelet_conf);
    for (const auto* path : {paths::kubelet_conf, kConflist}) b.files.remove(path);
    b.clock.advance(Seconds(10));
    CHECK_THROWS_WITH(watch.stream(""), Catch::Contains("not in a cluster"));
    CHECK_FALSE(b.files.look(kConflist));
    b.files.write(paths::kubelet_conf, kubeconfig, {0600});
    return Response{200};
  }};
  b.watch();
}

TEST_CASE("the watcher gives up a connection from an address that the node has lost") {
  WatchedBridge b;
  b.watches = {[&](const Request& watch) {
    b.system.machine.facts.addresses.clear();
    b.clock.advance(Seconds(10));
    watch.stream("");
    FAIL("it went on");
    return Response{200};
  }};
  b.watch();
  CHECK(b.lists == 2);
}

TEST_CASE("the watcher lists again after a watch that failed or ended early") {
  const std::string sent = GENERATE("", "not JSON\n",
                                    R"({"type":"ERROR","object":{"code":410}})"
                                    "\n");
  WatchedBridge b;
  b.watches = {[&](const Request& watch) { return watch.stream(sent), Response{200}; }};
  b.watch();
  CHECK(b.lists == 2);
}

TEST_CASE("without the right to watch, the watcher lists every ten seconds and says so once") {
  WatchedBridge b;
  const auto began = b.clock.now();
  b.watches.assign(3, [](const Request&) { return FakeApi::status(403, "Forbidden", "no watch"); });
  b.watch();
  CHECK(b.lists == 4);
  CHECK(b.clock.now() - began == Seconds(30));
  CHECK(b.warnings() == 1);
}

TEST_CASE("what was laid down is taken away, and nothing else") {
  Bridge b;
  b.files.write("/etc/cni/net.d/99-other.conf", "{}", {0644});
  b.whole();
  remove_bridge(b.files, b.system, b.tell);
  for (const auto* path : {kConflist, kTimer, kService}) CHECK_FALSE(b.files.look(path));
  CHECK(b.files.look("/etc/cni/net.d/99-other.conf"));
  CHECK(b.system.pod_routes().empty());
  CHECK(b.system.masquerades().empty());
  CHECK_FALSE(b.system.active("kcluster-pod-network.service"));
  const auto files = b.files.changes().size(), rest = b.system.changes().size();
  remove_bridge(b.files, b.system, b.tell);
  CHECK(b.files.changes().size() == files);
  CHECK(b.system.changes().size() == rest);
}

TEST_CASE("what came of it is shown with every route's node") {
  Bridge b;
  b.node("n3", {"10.244.2.0/24"}, "198.51.100.7", "2026-01-01T00:02:00Z");
  const auto result = bridge_result(b.plan, b.sync());
  CHECK(result.value["node"] == "n1");
  CHECK(result.value["routes"] ==
        Json::parse(R"([{"node": "n2", "pods": "10.244.1.0/24", "via": "192.168.1.21"}])"));
  CHECK(result.value["warnings"].size() == 1);
  CHECK(result.words.find("pods on n2, via 192.168.1.21\n") != std::string::npos);
}

TEST_CASE("killed at any write and run again, the node ends the same") {
  for (unsigned last = 1; last <= 2; ++last) {
    Bridge b;
    MortalFiles mortal(b.files, last);
    try {
      bridge_network(b.plan, b.api, mortal, b.system, b.clock, b.tell);
      FAIL("it lived");
    } catch (const Crash&) {
    }
    b.whole();
    CHECK(b.files.look(kConflist));
    CHECK(b.system.active("kcluster-pod-network.service"));
    CHECK(b.system.unit_file_state("kcluster-pod-network.service") == "enabled");
    CHECK(b.system.pod_routes().size() == 1);
  }
}

}  // namespace kcluster
