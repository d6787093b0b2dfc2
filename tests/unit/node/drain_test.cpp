#include "node/drain.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "host/memory_clock.h"
#include "tests/support/fake_api.h"

namespace kcluster {
namespace {

const std::string kNode = "/api/v1/nodes/w1";

Json pod(const std::string& name, const std::string& owner, const std::string& node = "w1") {
  Json made = {{"apiVersion", "v1"},
               {"kind", "Pod"},
               {"metadata", {{"name", name}, {"namespace", "default"}, {"uid", name}}},
               {"spec", {{"nodeName", node}}},
               {"status", {{"phase", "Running"}}}};
  if (!owner.empty())
    made["metadata"]["ownerReferences"] = Json::array({{{"kind", owner}, {"controller", true}}});
  return made;
}

/// An API server whose disruption budgets refuse some evictions before they grant one.
struct Guarded : FakeApi {
  std::map<std::string, int> guarded;  ///< refusals left, by pod
  std::vector<std::string> asked;
  std::function<void()> on_eviction = [] {};
  std::function<void()> on_read = [] {};

  Response get(const std::string& path) const override {
    on_read();
    return FakeApi::get(path);
  }
  Response send(const Request& request) override {
    const auto path = ApiPath::parse(request.path);
    if (!path || path->subresource != "eviction") return FakeApi::send(request);
    asked.push_back(path->name);
    on_eviction();
    if (guarded[path->name]-- <= 0) return FakeApi::send(request);
    const Json status = {
        {"kind", "Status"},
        {"reason", "TooManyRequests"},
        {"details",
         {{"causes",
           {{{"reason", "DisruptionBudget"},
             {"message",
              "The disruption budget web needs 2 healthy pods and has 2 currently"}}}}}}};
    return {429, status.dump(), {}};
  }
};

struct DrainCluster {
  std::shared_ptr<Guarded> http = std::make_shared<Guarded>();
  MemoryClock clock;
  Client api{http};
  DrainPlan plan{"w1", std::chrono::seconds(30)};

  DrainCluster() {
    http->put(kNode, {{"kind", "Node"}, {"metadata", {{"name", "w1"}}}, {"spec", Json::object()}});
    put(pod("web-1", "ReplicaSet"));
    put(pod("web-2", "ReplicaSet", "w2"));
    put(pod("proxy", "DaemonSet"));
    auto mirror = pod("static", "Node");
    mirror["metadata"]["annotations"]["kubernetes.io/config.mirror"] = "1";
    put(mirror);
    auto done = pod("job", "");
    done["status"]["phase"] = "Succeeded";
    put(done);
  }
  static std::string path(const std::string& name) {
    return "/api/v1/namespaces/default/pods/" + name;
  }
  void put(const Json& made) { http->put(path(made["metadata"]["name"]), made); }
  bool there(const std::string& name) const { return http->object(path(name)).has_value(); }
  void drain() { kcluster::drain(plan, api, clock, {}); }
  std::string remedy() {
    try {
      drain();
    } catch (const Error& error) {
      return error.remedy;
    }
    return "the drain has succeeded";
  }
  Json start_job_without_retries() {
    http->put("/apis/batch/v1/namespaces/default/jobs/import", {{"spec", {{"backoffLimit", 0}}}});
    auto made = pod("import-1", "Job");
    made["metadata"]["ownerReferences"][0]["name"] = "import";
    put(made);
    return made;
  }
};

}  // namespace

TEST_CASE("a drained node is closed and empty but for static, DaemonSet and finished pods") {
  DrainCluster c;
  c.drain();
  CHECK(c.http->object(kNode)->at("spec")["unschedulable"] == true);
  CHECK_FALSE(c.there("web-1"));
  for (const char* stays : {"web-2", "proxy", "static", "job"}) CHECK(c.there(stays));
}

TEST_CASE("draining again evicts nobody") {
  DrainCluster c;
  c.drain();
  const auto asked = c.http->asked.size();
  c.drain();
  CHECK(c.http->asked.size() == asked);
}

TEST_CASE("the replacement of a pod that tolerates the cordon is left alone") {
  DrainCluster c;
  c.http->on_eviction = [&] {
    c.put(pod("again-" + std::to_string(c.http->asked.size()), "ReplicaSet"));
  };
  c.drain();
  CHECK(c.http->asked == std::vector<std::string>{"web-1"});
}

TEST_CASE("a budget is waited for") {
  DrainCluster c;
  c.http->guarded["web-1"] = 3;
  c.drain();
  CHECK_FALSE(c.there("web-1"));
  CHECK(c.http->asked.size() == 4);
}

TEST_CASE("a budget that gives nothing free is named with its pod at the limit") {
  DrainCluster c;
  c.http->guarded["web-1"] = 1000;
  CHECK_THROWS_WITH(c.drain(), Catch::Contains("default/web-1: The disruption budget web needs 2"));
  CHECK(c.there("web-1"));
  CHECK(c.http->asked.size() < 20);  // asked at its own pace, not at that of the waiting
}

TEST_CASE("a pod without a controller is lost on demand only") {
  DrainCluster c;
  c.put(pod("bare", ""));
  CHECK_THROWS_WITH(c.drain(), Catch::Contains("default/bare"));
  CHECK(c.http->asked.empty());
  CHECK_FALSE(c.http->object(kNode)->at("spec").contains("unschedulable"));
  c.plan.unmanaged = DrainPlan::Unmanaged::evicted;
  c.drain();
  CHECK_FALSE(c.there("bare"));
}

TEST_CASE("a pod that is on its way out is not evicted again, only waited for") {
  DrainCluster c;
  auto leaving = pod("web-1", "ReplicaSet");
  leaving["metadata"]["deletionTimestamp"] = "2026-11-21T14:30:24Z";
  c.put(leaving);
  CHECK_THROWS_WITH(c.drain(), Catch::Contains("terminating: default/web-1"));
  CHECK(c.http->asked.empty());
}

TEST_CASE("a drain that times out says what to do about the pod that is left") {
  DrainCluster c;
  auto leaving = pod("web-1", "ReplicaSet");
  SECTION("it is within its grace period") {
    leaving["metadata"]["deletionTimestamp"] = "2025-01-01T01:00:00Z";
    c.put(leaving);
    CHECK_THAT(c.remedy(),
               Catch::Contains("`kubectl -n default wait --for=delete pod/web-1 --timeout=61m`"));
  }
  SECTION("its grace period is over") {
    leaving["metadata"]["deletionTimestamp"] = "2025-01-01T00:00:10Z";
    c.put(leaving);
    CHECK_THAT(c.remedy(), Catch::Contains("`kubectl -n default describe pod web-1`"));
  }
  SECTION("a budget holds it") {
    c.http->guarded["web-1"] = 1000;
    CHECK_THAT(c.remedy(), Catch::Contains("`kubectl -n default get pdb`"));
  }
}

TEST_CASE("a Job that an eviction would fail is waited for, and evicted only by force") {
  DrainCluster c;
  auto running = c.start_job_without_retries();
  SECTION("it finishes in time") {
    const auto end = c.clock.now() + Seconds(10);
    running["status"]["phase"] = "Succeeded";
    c.http->on_read = [&] {
      if (c.clock.now() >= end) c.put(running);
    };
    c.drain();
    CHECK(c.http->asked == std::vector<std::string>{"web-1"});
  }
  SECTION("it does not") {
    CHECK_THAT(c.remedy(), Catch::Contains("job/import") && Catch::Contains("--force"));
    CHECK(c.there("import-1"));
    c.plan.unmanaged = DrainPlan::Unmanaged::evicted;
    c.drain();
    CHECK_FALSE(c.there("import-1"));
  }
}

TEST_CASE("a node that falls silent keeps nobody waiting for its pods") {
  DrainCluster c;
  auto leaving = pod("web-1", "ReplicaSet");
  leaving["metadata"]["deletionTimestamp"] = "2026-11-21T14:30:24Z";
  c.put(leaving);
  auto node = *c.http->object(kNode);
  node["status"]["conditions"] = Json::array({{{"type", "Ready"}, {"status", "Unknown"}}});
  c.http->put(kNode, node);
  c.drain();
  CHECK(c.there("web-1"));
}

TEST_CASE("an eviction that is refused for another reason is an error, an overload is waited for") {
  DrainCluster c;
  c.http->scripted = {};
  c.put(pod("web-1", "ReplicaSet"));
  c.http->answer(DrainCluster::path("web-1") + "/eviction",
                 FakeApi::status(403, "Forbidden", "no"));
  CHECK_THROWS_WITH(c.drain(), Catch::Contains("403"));
}

TEST_CASE("a node can be opened again") {
  DrainCluster c;
  CHECK(cordon("w1", c.api));
  CHECK_FALSE(cordon("w1", c.api));
  uncordon("w1", c.api);
  CHECK_FALSE(c.http->object(kNode)->at("spec").contains("unschedulable"));
}

TEST_CASE("while a budget stands against it, that is what is told, once") {
  DrainCluster c;
  c.http->guarded["web-1"] = 5;
  std::vector<Event> told;
  const Tell tell = [&](const Event& event) { told.push_back(event); };
  const MemoryClock clock(Time(Seconds(1735689600)), tell);
  drain(c.plan, c.api, clock, tell);
  REQUIRE(told.size() == 4);  // one pod is left, why, it is on the way out, none is left
  CHECK(told[1].kind == Event::Kind::waiting);
  CHECK_THAT(told[1].text, Catch::Contains("default/web-1: The disruption budget web needs 2"));
}

TEST_CASE("a pod with two disruption budgets ends the drain, but holds up no other pod") {
  DrainCluster cluster;
  cluster.put(pod("a-twice", "ReplicaSet"));
  cluster.http->guarded["web-1"] = 2;
  cluster.http->answer(DrainCluster::path("a-twice") + "/eviction",
                       FakeApi::status(500, "", "This pod has more than one PodDisruptionBudget"));
  CHECK_THROWS_WITH(cluster.drain(),
                    Catch::StartsWith("cannot evict default/a-twice: more than one"));
  CHECK_FALSE(cluster.there("web-1"));
}

TEST_CASE("a namespace that is being deleted or a server error is waited for, pod by pod") {
  const Response ending{
      403,
      R"({"details": {"causes": [{"reason": "NamespaceTerminating", "message": "not now"}]}})",
      {}};
  for (const auto& answer : {ending, FakeApi::status(500, "InternalError", "not now")}) {
    DrainCluster cluster;
    cluster.put(pod("a-first", "ReplicaSet"));
    cluster.http->answer(DrainCluster::path("a-first") + "/eviction", answer);
    CHECK_THROWS_WITH(cluster.drain(),
                      Catch::Contains("timed out") && Catch::Contains("a-first: not now"));
    CHECK_FALSE(cluster.there("web-1"));
    CHECK(cluster.http->asked.size() < 20);
  }
}

TEST_CASE("a drain for maintenance evicts nothing until the controller manager works") {
  const std::string lease =
      "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager";
  DrainCluster c;
  const auto taint = [&] {
    auto node = *c.http->object(kNode);
    node["spec"]["taints"] = Json::array({{{"key", "node.kubernetes.io/unschedulable"}}});
    c.http->put(kNode, node);
  };
  const auto renew = [&] {
    const auto time = c.clock.now().time_since_epoch() / Seconds(2);
    c.http->put(lease, {{"spec", {{"renewTime", std::to_string(time)}}}});
  };
  std::string expected;
  SECTION("it reacts to the cordon") {
    c.http->on_read = [&] {
      if (c.http->object(kNode)->at("spec").contains("unschedulable")) taint();
    };
  }
  SECTION("it never does") { expected = "has not reacted to the cordon"; }
  SECTION("the node has its taint already") {
    taint();
    SECTION("and the lease is renewed") { c.http->on_read = renew; }
    SECTION("and there is no leader election") { c.http->refused[lease] = 404; }
    SECTION("but the lease is that of a stopped process") {
      renew();
      expected = "has not renewed its lease";
    }
  }

  ReplicaGuard guard;
  const auto drain_it = [&] { drain_for_maintenance(c.plan, c.api, c.clock, {}, guard); };
  if (expected.empty())
    CHECK_NOTHROW(drain_it());
  else
    CHECK_THROWS_WITH(drain_it(), Catch::Contains(expected));
  CHECK(c.there("web-1") != expected.empty());
}

}  // namespace kcluster
