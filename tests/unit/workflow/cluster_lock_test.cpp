#include "workflow/cluster_lock.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "host/memory_clock.h"
#include "host/rfc3339.h"
#include "tests/support/fake_api.h"

using namespace kcluster;

namespace {

constexpr const char* kLease =
    "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kcluster-control-plane";
constexpr const char* kRenew = "kcluster certs renew";
const Time kNow = *parse_time("2026-03-04T14:02:11Z");

/// A cluster of some control planes, where others may hold the turn while a clock runs.
struct Cluster {
  std::shared_ptr<FakeApi> api = std::make_shared<FakeApi>();
  std::vector<Event> told;
  MemoryClock clock{kNow};
  Seconds skew{0};       ///< of another node's clock
  bool stopped = false;  ///< connections are of a command that was interrupted

  explicit Cluster(int control_planes = 3) {
    for (int i = 1; i <= control_planes; ++i) {
      const auto name = "cp-" + std::to_string(i);
      api->put("/api/v1/nodes/" + name,
               {{"kind", "Node"},
                {"metadata",
                 {{"name", name}, {"labels", {{"node-role.kubernetes.io/control-plane", ""}}}}}});
    }
  }
  std::unique_ptr<ClusterLock> turn(const std::string& node,
                                    ClusterLockPlan plan = ClusterLockPlan()) {
    plan.node = node;
    plan.command = kRenew;
    plan.access = {Endpoint{"https://192.168.1.20:6443", {}, {}, {}, {}}};
    const Dial dial = [this](const Endpoint&) {
      if (stopped) throw Interrupted();
      return api;
    };
    return std::make_unique<ClusterLock>(std::move(plan), dial, clock,
                                         [this](const Event& event) { told.push_back(event); });
  }
  /// Another node's hold, as it renews it by its own clock.
  void hold(const std::string& node) {
    api->put(kLease,
             {{"apiVersion", "coordination.k8s.io/v1"},
              {"kind", "Lease"},
              {"metadata", {{"name", "kcluster-control-plane"}, {"namespace", "kube-system"}}},
              {"spec",
               {{"holderIdentity", node.empty() ? "" : node + "/kcluster upgrade apply"},
                {"leaseDurationSeconds", 60},
                {"acquireTime", "2026-03-04T14:00:00.000000Z"},
                {"renewTime", rfc3339(clock.now() + skew)}}}});
  }
  std::string holder() const {
    const auto lease = api->object(kLease);
    return lease ? lease->at("spec").at("holderIdentity").get<std::string>() : "";
  }
  std::string texts(Event::Kind kind) const {
    std::string all;
    for (const auto& event : told)
      if (event.kind == kind) all += event.text + "\n";
    return all;
  }
  std::string warnings() const { return texts(Event::Kind::warning); }
};

}  // namespace

TEST_CASE("whoever restarts a control plane has a lease meanwhile, and nothing of it stays") {
  Cluster cluster;
  const auto turn = cluster.turn("cp-1");
  turn->acquire();
  CHECK(cluster.holder() == "cp-1/kcluster certs renew");
  turn->acquire();
  turn->release();
  CHECK_FALSE(cluster.api->object(kLease));
  CHECK(cluster.warnings().empty());
}

TEST_CASE("a single control plane takes no turns") {
  Cluster cluster(1);
  const auto turn = cluster.turn("cp-1");
  turn->acquire();
  turn->release();
  CHECK(cluster.api->sent().empty());
}

TEST_CASE("a command that was interrupted goes back without asking for its turn again") {
  Cluster cluster(GENERATE(1, 3));
  const auto turn = cluster.turn("cp-1");
  turn->acquire();
  const bool alone = cluster.holder().empty();
  cluster.stopped = alone;
  CHECK_NOTHROW(turn->acquire());
  CHECK(cluster.holder().empty() == alone);
}

TEST_CASE("a failure gives the turn back at once") {
  Cluster cluster;
  cluster.turn("cp-1")->acquire();
  CHECK_FALSE(cluster.api->object(kLease));
}

TEST_CASE("the next one waits, and says on whom and since when") {
  Cluster cluster;
  auto first = cluster.turn("cp-1");
  first->acquire();
  LockLease lease({"cp-3", kRenew, {}}, Seconds(60), cluster.clock);
  const auto other = lease.take(*cluster.api);
  REQUIRE(other);
  CHECK(words_of(*other, cluster.clock.now()) ==
        "kcluster certs renew has been restarting the control plane of cp-1 since 14:02:11 UTC");
  first->release();
  CHECK_FALSE(lease.take(*cluster.api));
}

TEST_CASE("a holder that lives keeps its turn for hours, however wrong its clock is") {
  for (const auto skew : {Seconds(-86400), Seconds(0), Seconds(86400)}) {
    Cluster cluster;
    cluster.skew = skew;
    cluster.hold("cp-2");
    LockLease lease({"cp-1", kRenew, {}}, Seconds(60), cluster.clock);
    for (int i = 0; i < 1000; ++i) {
      cluster.clock.advance(Seconds(2));
      if (i % 10 == 0) cluster.hold("cp-2");
      REQUIRE(lease.take(*cluster.api));
    }
  }
}

TEST_CASE("a holder that died costs the others the lifetime of its lease, no more") {
  Cluster cluster;
  cluster.hold("cp-2");
  const auto turn = cluster.turn("cp-1");
  turn->acquire();
  CHECK(cluster.holder() == "cp-1/kcluster certs renew");
  CHECK(cluster.clock.now() >= kNow + Seconds(60));
  CHECK(cluster.clock.now() <= kNow + Seconds(70));
  CHECK(cluster.texts(Event::Kind::notice).find("of cp-2 since 14:00:00 UTC") != std::string::npos);
}

TEST_CASE("what this very node left when it was cut off is taken over at once") {
  Cluster cluster;
  cluster.hold("cp-1");
  cluster.turn("cp-1")->acquire();
  CHECK(cluster.clock.now() == kNow);
}

TEST_CASE("a clock that is set makes no holder dead, nor does an API that was away") {
  Cluster cluster;
  cluster.hold("cp-2");
  LockLease lease({"cp-1", kRenew, {}}, Seconds(60), cluster.clock);
  REQUIRE(lease.take(*cluster.api));
  cluster.clock.advance(std::chrono::hours(5));
  CHECK(lease.take(*cluster.api));
  for (int i = 0; i < 25; ++i) {
    cluster.clock.advance(Seconds(2));
    CHECK(lease.take(*cluster.api));
  }
  lease.look_anew();
  for (int i = 0; i < 25; ++i) {
    cluster.clock.advance(Seconds(2));
    CHECK(lease.take(*cluster.api));
  }
}

TEST_CASE("of two that take it at the same moment one gets it") {
  Cluster cluster;
  cluster.hold("");
  LockLease lease({"cp-1", kRenew, {}}, Seconds(60), cluster.clock);
  const auto stale = *cluster.api->object(kLease);
  cluster.api->scripted = {{200, stale.dump(), {}}};  // read before the other one wrote
  cluster.hold("cp-2");
  const auto other = lease.take(*cluster.api);
  REQUIRE(other);
  CHECK(other->node == "cp-2");
  CHECK(cluster.holder() == "cp-2/kcluster upgrade apply");
}

TEST_CASE("a turn that another one took over is neither renewed nor given back") {
  Cluster cluster;
  LockLease lease({"cp-1", kRenew, {}}, Seconds(60), cluster.clock);
  REQUIRE_FALSE(lease.take(*cluster.api));
  cluster.clock.advance(Seconds(1));
  CHECK(lease.renew(*cluster.api));
  cluster.hold("cp-2");
  CHECK_FALSE(lease.renew(*cluster.api));
  lease.release(*cluster.api);
  CHECK(cluster.holder() == "cp-2/kcluster upgrade apply");
}

TEST_CASE("without an API the work goes on, and that is told") {
  Cluster cluster;
  const auto gone = FakeApi::status(503, "ServiceUnavailable", "etcd has no leader");
  cluster.api->answer("/api/v1/namespaces/kube-system/pods", gone);
  const auto turn = cluster.turn("cp-1");
  turn->acquire();
  CHECK(cluster.clock.now() >= kNow + Seconds(30));
  CHECK(cluster.clock.now() < kNow + Seconds(40));
  CHECK(cluster.warnings().find("API cannot be reached") != std::string::npos);
  turn->release();
  CHECK(cluster.api->sent().empty());
}

TEST_CASE("the turn is given back only when this control plane is healthy again") {
  Cluster cluster;
  int polls = 0;
  ClusterLockPlan plan;
  plan.unhealthy = [&]() -> std::optional<std::string> {
    CHECK(cluster.holder() == "cp-1/kcluster certs renew");
    return ++polls < 5 ? std::optional<std::string>("etcd has no leader") : std::nullopt;
  };
  const auto turn = cluster.turn("cp-1", plan);
  turn->acquire();
  turn->release();
  CHECK(polls == 5);
  CHECK_FALSE(cluster.api->object(kLease));
}

TEST_CASE("a holder shows that it lives while it works") {
  Cluster cluster;
  ClusterLockPlan plan;
  plan.lifetime = Seconds(1);
  const auto turn = cluster.turn("cp-1", plan);
  turn->acquire();
  const auto version = [&] { return cluster.api->object(kLease)->at("metadata").dump(); };
  const auto before = version();
  for (int i = 0; i < 6000 && version() == before; ++i) {
    cluster.clock.advance(Seconds(1));
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  CHECK(version() != before);
}
