#include "phases/network/first_dns.h"

#include <catch2/catch.hpp>

#include "base/json_in.h"
#include "host/memory_clock.h"
#include "http/memory_http.h"

namespace kcluster {
namespace {

constexpr const char* kProxy = "/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy";
constexpr const char* kDnsPod = "/api/v1/namespaces/kube-system/pods/coredns-a";

struct StartingCluster {
  std::shared_ptr<MemoryHttp> http = std::make_shared<MemoryHttp>();
  MemoryClock clock;
  Client api{http};

  Millis wait_for_proxy() {
    const auto began = clock.now();
    let_proxy_start_first(
        api, [this](const Endpoint&) { return http; }, clock);
    return std::chrono::duration_cast<Millis>(clock.now() - began);
  }
};

}  // namespace

TEST_CASE("kube-proxy is waited for until it has written its rules, but never for long") {
  StartingCluster cluster;
  CHECK(cluster.wait_for_proxy() == Seconds(0));  // the cluster has none
  cluster.http->put(kProxy, {{"status", {{"numberReady", 0}}}});
  CHECK(cluster.wait_for_proxy() == Seconds(15));
  cluster.http->put(kProxy, {{"status", {{"numberReady", 1}}}});
  cluster.http->answer("/healthz", {200, R"({"lastUpdated": "0001-01-01T00:00:00Z"})", {}});
  CHECK(cluster.wait_for_proxy() == Seconds(3));
  cluster.http->answer("/healthz", {200, R"({"lastUpdated": "2026-12-27T00:00:00Z"})", {}});
  CHECK(cluster.wait_for_proxy() == Seconds(0));
}

TEST_CASE("a CoreDNS pod is updated until it is ready, and is left without the annotation") {
  StartingCluster cluster;
  cluster.http->put(kDnsPod,
                    {{"metadata", {{"name", "coredns-a"}, {"labels", {{"k8s-app", "kube-dns"}}}}},
                     {"status", {{"phase", "Running"}}}});
  int updates = 0;
  cluster.http->react([&](const ApiPath&, Json& pod) {
    if (++updates == 3) pod["status"]["conditions"] = {{{"type", "Ready"}, {"status", "True"}}};
  });
  hasten_dns(cluster.api, cluster.clock);
  CHECK(updates == 4);
  CHECK(value_in(*cluster.http->object(kDnsPod), "/metadata/annotations").empty());
}

}  // namespace kcluster
