#include "phases/certs/workloads.h"

#include <catch2/catch.hpp>

#include "host/memory_clock.h"
#include "http/memory_http.h"

using namespace kcluster;

namespace {

/// Of the DaemonSet with that name in kube-system. It is not ready.
Json stale_daemon_pod(const std::string& name) {
  auto pod = Json::parse(R"({
    "metadata": {"namespace": "kube-system", "ownerReferences": [
      {"apiVersion": "apps/v1", "kind": "DaemonSet", "controller": true}]},
    "spec": {"volumes": [{"projected": {"sources": [{"serviceAccountToken": {}}]}}]},
    "status": {"phase": "Running", "startTime": "2025-01-01T00:00:00Z"}})");
  pod["metadata"]["name"] = name;
  pod["metadata"]["ownerReferences"][0].update({{"name", name}, {"uid", name}});
  return pod;
}

}  // namespace

TEST_CASE("an evicted pod is waited for, unless a rollout has scaled its ReplicaSet down") {
  const auto http = std::make_shared<MemoryHttp>();
  http->put("/api/v1/namespaces/default/pods/web-1", Json::parse(R"({
    "metadata": {"name": "web-1", "namespace": "default", "ownerReferences": [
      {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web", "uid": "1", "controller": true}]},
    "spec": {"volumes": [{"projected": {"sources": [{"serviceAccountToken": {}}]}}]},
    "status": {"phase": "Running", "startTime": "2025-01-01T00:00:00Z",
               "conditions": [{"type": "Ready", "status": "True"}]}})"));
  const int replicas = GENERATE(0, 1);
  http->put("/apis/apps/v1/namespaces/default/replicasets/web",
            {{"spec", {{"replicas", replicas}}}});
  Client api(http);
  const MemoryClock clock;
  const auto restart = [&] { restart_stale_pods("2025-06-01T00:00:00Z", Seconds(30), api, clock); };
  if (replicas == 0)
    CHECK_NOTHROW(restart());
  else
    CHECK_THROWS_WITH(restart(), Catch::Contains("default/web has 0 of 1 pods ready"));
  CHECK_FALSE(http->object("/api/v1/namespaces/default/pods/web-1"));
}

TEST_CASE("kube-proxy is restarted even where the user's workloads are left alone") {
  const auto http = std::make_shared<MemoryHttp>();
  const std::string pods = "/api/v1/namespaces/kube-system/pods/";
  for (const std::string name : {"kube-proxy", "log-shipper"})
    http->put(pods + name, stale_daemon_pod(name));
  Client api(http);
  restart_stale_pods("2025-06-01T00:00:00Z", Seconds(30), api, MemoryClock(),
                     RestartScope::kube_proxy_and_coredns);
  CHECK_FALSE(http->object(pods + "kube-proxy"));
  CHECK(http->object(pods + "log-shipper"));
}

TEST_CASE("no other pod is evicted until kube-proxy is back") {
  const auto http = std::make_shared<MemoryHttp>();
  const std::string pods = "/api/v1/namespaces/kube-system/pods/";
  for (const std::string name : {"application", "kube-proxy"}) {
    auto pod = stale_daemon_pod(name);
    pod["status"]["conditions"].push_back({{"type", "Ready"}, {"status", "True"}});
    http->put(pods + name, pod);
  }
  Client api(http);
  CHECK_THROWS_WITH(restart_stale_pods("2025-06-01T00:00:00Z", Seconds(30), api, MemoryClock()),
                    Catch::Contains("kube-proxy has 0 of 1 pods ready"));
  CHECK(http->object(pods + "application"));
}

TEST_CASE("no other pod is evicted until the new kube-proxy has announced itself, or for a while") {
  const auto http = std::make_shared<MemoryHttp>();
  const std::string pods = "/api/v1/namespaces/kube-system/pods/";
  http->put(pods + "application", stale_daemon_pod("application"));
  http->put(pods + "kube-proxy", Json::parse(R"({
    "metadata": {"name": "kube-proxy", "namespace": "kube-system", "labels": {"k8s-app": "kube-proxy"}},
    "spec": {"nodeName": "w1"},
    "status": {"startTime": "2025-06-01T00:00:10Z", "conditions": [{"type": "Ready", "status": "True"}]}})"));
  http->put("/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy", Json::parse(R"({
    "metadata": {"namespace": "kube-system"}, "spec": {"selector": {"matchLabels": {"k8s-app": "kube-proxy"}}}})"));
  const auto [node, time, waits] = GENERATE(
      table<std::string, std::string, bool>({{"w1", "2025-06-01T00:00:10.500000Z", false},
                                             {"w1", "2025-05-01T00:00:00.000000Z", true},
                                             {"w2", "2025-06-01T00:00:12.000000Z", true}}));
  http->put("/api/v1/namespaces/default/events/start", {{"reason", "Starting"},
                                                        {"reportingComponent", "kube-proxy"},
                                                        {"involvedObject", {{"name", node}}},
                                                        {"eventTime", time}});
  Client api(http);
  const MemoryClock clock;
  const auto start = clock.now();
  restart_stale_pods("2025-06-01T00:00:00Z", Seconds(30), api, clock);
  CHECK((clock.now() - start > Seconds(60)) == waits);
  CHECK_FALSE(http->object(pods + "application"));
}
