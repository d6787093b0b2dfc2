#include "workloads/replicas.h"

#include <catch2/catch.hpp>

#include "host/memory_clock.h"
#include "host/rfc3339.h"
#include "tests/support/fake_api.h"
#include "tests/unit/workloads/cluster.h"
#include "workloads/redundancy.h"

namespace kcluster {
namespace {

const WorkloadId kWeb{"shop", "web", "Deployment"};
constexpr const char* kUnschedulable = R"({"status": {"phase": "Pending", "conditions": [
    {"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]}})";

/// web wants two replicas, of which web-1 is ready on w1.
struct Replicated {
  std::shared_ptr<FakeApi> server = std::make_shared<FakeApi>();
  Client api{server};
  MemoryClock clock;
  ReplicaGuard guard;
  Json first = pod_of("web", "web-1", "w1");

  Replicated() {
    scale(2);
    put(first);
  }
  void scale(int replicas) const {
    server->put(kWeb.path(),
                {{"metadata", {{"namespace", "shop"}}}, {"spec", {{"replicas", replicas}}}});
  }
  void put(const Json& pod) const { server->put(api.path_of(pod), pod); }
  bool evicts() { return !guard.evict(first, api, clock.now()); }
  std::string missing(NodeState state = NodeState::open) const {
    return missing_replica({{kWeb, 2}}, "w1", state, api).value_or("");
  }
  void run_dns(const std::string& name, const std::string& node) const {
    put(pod_of("coredns", name, node,
               R"({"metadata": {"namespace": "kube-system", "labels": {"k8s-app": "kube-dns"}}})"));
  }
};

}  // namespace

TEST_CASE_METHOD(Replicated, "the last ready replica stays until the one that was moved is ready") {
  guard.expect({{kWeb, 2}});
  CHECK_FALSE(evicts());
  put(pod_of("web", "web-2", "w2", kPending));
  CHECK_FALSE(evicts());
  put(pod_of("web", "web-2", "w2"));
  CHECK(evicts());
}

TEST_CASE_METHOD(Replicated, "it goes if the other has no place, or the workload was scaled down") {
  guard.expect({{kWeb, 2}});
  SECTION("no place") { put(pod_of("web", "web-2", "", kUnschedulable)); }
  SECTION("scaled down") { scale(1); }
  CHECK(evicts());
}

TEST_CASE_METHOD(Replicated,
                 "a replica that was not ready before is waited for only while it starts") {
  auto second = pod_of("web", "web-2", "w2", kPending);
  second["metadata"]["creationTimestamp"] = rfc3339(clock.now());
  put(second);
  CHECK_FALSE(evicts());
  second["status"]["containerStatuses"] = Json::array({{{"restartCount", 1}}});
  put(second);
  CHECK(evicts());
}

TEST_CASE_METHOD(Replicated, "a pod without a place is missed only once its node is open again") {
  put(pod_of("web", "web-2", "", kUnschedulable));
  CHECK(missing(NodeState::closed).empty());
  CHECK_THAT(missing(),
             Catch::StartsWith("Deployment shop/web has 1 of 2 replicas ready; pod web-2"));
  server->put("/api/v1/nodes/w1", node_named("w1", R"({"spec": {"unschedulable": true}})"));
  CHECK(missing().empty());
}

TEST_CASE_METHOD(Replicated,
                 "a DaemonSet's pod is missed on its node, unless none is wanted there") {
  const auto lacks = [&](int scheduled) {
    server->put(
        kKubeProxy.path(),
        {{"status", {{"desiredNumberScheduled", 2}, {"currentNumberScheduled", scheduled}}}});
    return missing_replica({{kKubeProxy, 1}}, "w1", NodeState::open, api).value_or("");
  };
  CHECK(lacks(1) == "DaemonSet kube-system/kube-proxy has no ready pod on w1");
  CHECK(lacks(2).empty());
}

TEST_CASE("the counts pass through a Node's annotation, and a damaged one counts as none") {
  auto node = node_named("w1");
  note_counts({{kWeb, 2}}, node);
  CHECK(noted_counts(node) == ReadyCounts{{kWeb, 2}});
  for (const auto* damaged : {"{", "[1]", R"({"a/b/c": -1, "d": 1})"}) {
    node["metadata"]["annotations"].front() = damaged;
    CHECK(noted_counts(node).empty());
  }
}

TEST_CASE_METHOD(Replicated, "one pod of CoreDNS moves once a second node would take it") {
  run_dns("dns-1", "c1");
  run_dns("dns-2", "c1");
  server->put("/api/v1/nodes/c1", node_named("c1"));
  server->put("/api/v1/nodes/w1", node_named("w1", R"({"spec": {"unschedulable": true}})"));
  CHECK_FALSE(crowded_dns_pod(api));
  server->put("/api/v1/nodes/w1", node_named("w1"));
  spread_dns(api, clock);
  CHECK(dns_pods(api).size() == 1);
  run_dns("dns-3", "w1");
  CHECK_FALSE(crowded_dns_pod(api));
}

}  // namespace kcluster
