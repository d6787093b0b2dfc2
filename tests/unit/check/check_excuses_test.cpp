#include <catch2/catch.hpp>

#include "host/rfc3339.h"
#include "http/memory_http.h"
#include "phases/check/excuses.h"
#include "status/cluster_faults.h"

using namespace kcluster;

TEST_CASE("a failed pull excuses a test pod only if a policy has made it pull") {
  auto pod = Json::parse(R"({"spec": {"containers": [{"imagePullPolicy": "Always"}]},
      "status": {"containerStatuses": [{"state": {"waiting": {"reason": "ErrImagePull"}}}]}})");
  CHECK_THAT(why_test_pod_is_not_run(pod), Catch::Contains("AlwaysPullImages"));
  pod["spec"]["containers"][0]["imagePullPolicy"] = "IfNotPresent";
  CHECK(why_test_pod_is_not_run(pod).empty());
}

TEST_CASE("an aggregated API is broken only once its pods have had time to start") {
  const auto server = std::make_shared<MemoryHttp>();
  server->put("/apis/apiregistration.k8s.io/v1/apiservices/v1.metrics.test", Json::parse(R"({
      "metadata": {"name": "v1.metrics.test"},
      "spec": {"service": {"namespace": "apis", "name": "metrics"}},
      "status": {"conditions": [{"type": "Available", "status": "False"}]}})"));
  server->put("/api/v1/namespaces/apis/services/metrics", Json::parse(R"({
      "metadata": {"namespace": "apis", "name": "metrics"},
      "spec": {"selector": {"app": "metrics"}}})"));
  server->put("/api/v1/namespaces/apis/pods/metrics-1", Json::parse(R"({
      "metadata": {"namespace": "apis", "name": "metrics-1", "labels": {"app": "metrics"},
                   "creationTimestamp": "2026-01-01T00:00:00Z"},
      "spec": {"nodeName": "node-1"},
      "status": {"phase": "Running", "startTime": "2026-01-01T00:00:00Z",
                 "containerStatuses": [{"name": "metrics", "ready": false,
                     "state": {"running": {"startedAt": "2026-01-01T00:00:00Z"}}}]}})"));
  const auto weight_after = [&](Seconds age) {
    return unavailable_apis(Client(server), *parse_time("2026-01-01T00:00:00Z") + age).at(0).weight;
  };
  CHECK(weight_after(Seconds(10)) == Finding::Weight::warning);
  CHECK(weight_after(std::chrono::hours(1)) == Finding::Weight::error);
}
