#include "phases/init/wait_leaders.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "http/memory_http.h"
#include "tests/support/borrowed.h"
#include "tests/support/spoken_cri.h"

namespace kcluster {
namespace {

constexpr const char* kScheduler =
    "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler";

struct WaitLeadersCluster {
  std::shared_ptr<MemoryHttp> api = std::make_shared<MemoryHttp>();
  MemoryFiles files;
  MemorySystem system{Machine{}};
  MemoryClock clock;
  SpokenCri cri;
  Dial dial = [this](const Endpoint&) { return api; };

  void scheduler_leads(const std::string& since, const std::string& until, int changes) {
    api->put(kScheduler, {{"spec",
                           {{"holderIdentity", "cka-control_1"},
                            {"acquireTime", since},
                            {"renewTime", until},
                            {"leaseTransitions", changes}}}});
  }
  void wait() {
    WaitPlan plan;
    plan.components_limit = std::chrono::seconds(20);
    wait_leaders(plan, Client(api), {files, system, clock, borrowed(cri), dial});
  }
};

}  // namespace

TEST_CASE("a healthy cluster's leaders are waited for no longer") {
  WaitLeadersCluster cluster;
  const auto begun = cluster.clock.now();
  cluster.wait();
  CHECK(cluster.clock.now() == begun);
}

TEST_CASE("a scheduler that never leads for long is named") {
  WaitLeadersCluster cluster;
  cluster.scheduler_leads("2026-12-20T06:00:00.5Z", "2026-12-20T06:00:01.0Z", 0);
  CHECK_THROWS_WITH(cluster.wait(), Catch::Contains("kube-scheduler has only just become"));
  cluster.scheduler_leads("2026-12-20T06:00:00.5Z", "2026-12-20T06:00:04.5Z", 0);
  cluster.wait();
  cluster.scheduler_leads("2026-12-20T06:00:00.5Z", "2026-12-20T06:00:04.5Z",
                          3);  // again and again
  CHECK_THROWS_AS(cluster.wait(), Error);
  cluster.api->put(kScheduler, {{"spec", {{"holderIdentity", ""}}}});
  CHECK_THROWS_WITH(cluster.wait(), Catch::Contains("not the leader yet"));
}

}  // namespace kcluster
