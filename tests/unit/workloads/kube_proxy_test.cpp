#include "workloads/kube_proxy.h"

#include <catch2/catch.hpp>

#include "host/memory_clock.h"
#include "http/memory_http.h"
#include "workloads/redundancy.h"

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

TEST_CASE("a pod of kube-proxy is outdated only if its controller would replace it") {
  const auto [hash, generation, is_outdated] = GENERATE(table<std::string, std::string, bool>({
      {"newest", "2", false},
      {"newest", "1", false},  // the template was changed, and changed back
      {"older", "2", false},   // the controller manager of v1.34 has recorded the template again
      {"older", "1", true},
  }));
  const Json labels{{"k8s-app", "kube-proxy"}};
  const auto owned = [&](const std::string& revision_hash) {
    Json metadata{{"namespace", "kube-system"}, {"labels", labels}};
    metadata["labels"]["controller-revision-hash"] = revision_hash;
    metadata["ownerReferences"] = {
        {{"kind", "DaemonSet"}, {"name", "kube-proxy"}, {"uid", "1"}, {"controller", true}}};
    return Json{{"metadata", metadata}};
  };
  const auto http = std::make_shared<MemoryHttp>();
  http->put(kKubeProxy.path(),
            {{"metadata",
              {{"namespace", "kube-system"},
               {"uid", "1"},
               {"annotations", {{"deprecated.daemonset.template.generation", "2"}}}}},
             {"spec", {{"selector", {{"matchLabels", labels}}}}}});
  int number = 0;
  for (const std::string name : {"older", "newest"}) {
    auto revision = owned(name);
    revision["revision"] = ++number;
    http->put("/apis/apps/v1/namespaces/kube-system/controllerrevisions/" + name, revision);
  }
  auto pod = owned(hash);
  pod["metadata"]["labels"]["pod-template-generation"] = generation;
  pod["metadata"]["name"] = "kube-proxy-1";
  pod["spec"]["nodeName"] = "cka-control";
  pod["status"]["conditions"] = {{{"type", "Ready"}, {"status", "True"}}};
  http->put("/api/v1/namespaces/kube-system/pods/kube-proxy-1", pod);

  const auto seen = observe_kube_proxy(Client(http));
  CHECK(seen.outdated.empty() != is_outdated);
  CHECK(seen.current.contains("cka-control") != is_outdated);

  SECTION("and nobody waits for its successor on a Node that has been deleted") {
    // Because of a node that is down, kcluster deletes the old pod itself.
    http->put("/api/v1/nodes/off", Json::parse(R"({"metadata": {"name": "off"},
        "status": {"conditions": [{"type": "Ready", "status": "Unknown"}]}})"));
    pod["spec"]["nodeName"] = "off";
    http->put("/api/v1/namespaces/kube-system/pods/kube-proxy-2", pod);
    Client api(http);
    CHECK_NOTHROW(roll_out_kube_proxy(api, MemoryClock(), Seconds(60)));
  }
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
