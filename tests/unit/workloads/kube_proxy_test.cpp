#include "workloads/kube_proxy.h"

#include <catch2/catch.hpp>

#include "http/memory_http.h"

namespace kcluster {

TEST_CASE("kube-proxy's metrics are asked for where its configuration serves them") {
  const auto [address, url] =
      GENERATE(table<std::string, std::string>({{"", "http://127.0.0.1:10249"},
                                                {"0.0.0.0", "http://127.0.0.1:10249"},
                                                {"0.0.0.0:9100", "http://127.0.0.1:9100"},
                                                {":9100", "http://127.0.0.1:9100"},
                                                {"[::]:10249", "http://127.0.0.1:10249"},
                                                {"::1", "http://[::1]:10249"},
                                                {"[::1]:9100", "http://[::1]:9100"}}));
  const auto http = std::make_shared<MemoryHttp>();
  http->put("/api/v1/namespaces/kube-system/configmaps/kube-proxy",
            {{"data", {{"config.conf", "metricsBindAddress: \"" + address + "\"\n"}}}});
  CHECK(kube_proxy_metrics_url(Client(http)) == url);
}

TEST_CASE("kube-proxy has written its rules once one IP family has the time of a sync") {
  const std::string name = "kubeproxy_sync_proxy_rules_last_timestamp_seconds";
  CHECK(has_written_rules(name + " 1.7e+09\n"));
  CHECK(has_written_rules(name + "{ip_family=\"IPv4\"} 0\n" + name +
                          "{ip_family=\"IPv6\"} 1.7e+09\n"));
  CHECK_FALSE(has_written_rules("# HELP " + name + " 1\n" + name + " 0\n"));
  CHECK_FALSE(
      has_written_rules("kubeproxy_sync_proxy_rules_last_queued_timestamp_seconds 1.7e+09\n"));
}

}  // namespace kcluster
