#include <catch2/catch.hpp>

#include "base/timed_out.h"
#include "etcd/memory_etcd.h"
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

}  // namespace

TEST_CASE("a slow etcd member is only restarted if the others have a quorum without it") {
  SlowOwnMember etcd;
  CHECK_NOTHROW(spare_member_if_running(etcd, {}));
  etcd.cluster.silent = {3};
  CHECK_THROWS_WITH(spare_member_if_running(etcd, {}),
                    Catch::Contains("not all responded in time"));
}

}  // namespace kcluster
