#include "phases/restore/isolate.h"

#include <catch2/catch.hpp>

namespace kcluster {

TEST_CASE("a rehearsal holds workloads only in a version that has admission policies") {
  ClusterConfiguration cluster;
  cluster.kubernetes_version = "v1.29.4";
  CHECK_THAT(hold_fault(cluster, Rehearsal::workloads_held), Catch::Contains("v1.29.4 has no"));
  CHECK(hold_fault(cluster, Rehearsal::workloads_started).empty());
  cluster.kubernetes_version = "v1.30.0";
  CHECK(hold_fault(cluster, Rehearsal::workloads_held).empty());
}

}  // namespace kcluster
