#include <catch2/catch.hpp>

#include "base/timed_out.h"
#include "etcd/memory_etcd.h"
#include "host/memory_clock.h"
#include "node/etcd/spare.h"

namespace kcluster {
namespace {

/// Three members, of which this node's times out and the second one leads.
struct SlowOwnMember : MemoryEtcd {
  SlowOwnMember() {
    cluster.members.push_back({2, "c2", {}, {"https://c2:2379"}, false});
    cluster.members.push_back({3, "c3", {}, {"https://c3:2379"}, false});
    cluster.leader = 2;
  }

  EtcdStatus status(const std::string& endpoint) const override {
    if (endpoint == endpoints().front()) throw TimedOut("deadline exceeded");
    return MemoryEtcd::status(endpoint);
  }
};

/// Three members, of which the third responds from that time on.
struct StartingMember : MemoryEtcd {
  StartingMember(const Clock& clock, Seconds start) : clock_(clock), up_(clock.now() + start) {
    cluster.members.push_back({2, "c2", {}, {"https://c2:2379"}, false});
    cluster.members.push_back({3, "c3", {}, {"https://c3:2379"}, false});
    cluster.leader = 2;
  }

  EtcdStatus status(const std::string& endpoint) const override {
    if (endpoint == "https://c3:2379" && clock_.now() < up_) throw Silence("connection refused");
    return MemoryEtcd::status(endpoint);
  }

 private:
  const Clock& clock_;
  Time up_;
};

}  // namespace

TEST_CASE("a restart waits for an etcd member that is starting, but not for one that stays down") {
  const MemoryClock clock;
  StartingMember starting(clock, Seconds(10));
  CHECK_NOTHROW(spare_member_if_running(starting, clock, {}));
  StartingMember down(clock, Seconds(600));
  CHECK_THROWS_WITH(spare_member_if_running(down, clock, {}),
                    Catch::Contains("cannot restart now"));
}

TEST_CASE("a slow etcd member is only restarted if the others have a quorum without it") {
  SlowOwnMember etcd;
  const MemoryClock clock;
  CHECK_NOTHROW(spare_member_if_running(etcd, clock, {}));
  etcd.cluster.silent = {3};
  CHECK_THROWS_WITH(spare_member_if_running(etcd, clock, {}),
                    Catch::Contains("not all responded in time"));
}

}  // namespace kcluster
