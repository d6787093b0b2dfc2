#include "status/core_objects.h"

#include <catch2/catch.hpp>

#include "base/yaml.h"
#include "http/memory_http.h"

namespace kcluster {
namespace {

struct AddonCluster {
  void put(const std::string& path, const std::string& yaml = "{}") const {
    auto object = *one_mapping(yaml, "the test");
    object["metadata"]["name"] = Path(path).filename();
    object["metadata"]["namespace"] = "kube-system";
    http->put(path, object);
  }
  void put_all_of_kube_proxy_but_its_pods() const {
    put("/api/v1/namespaces/kube-system/configmaps/kube-proxy");
    put("/api/v1/namespaces/kube-system/serviceaccounts/kube-proxy");
    put("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/kubeadm:node-proxier");
  }
  void put_dns(int replicas, const std::string& selector, int target_port = 53) const {
    put("/apis/apps/v1/namespaces/kube-system/deployments/coredns",
        "spec: {replicas: " + std::to_string(replicas) +
            ", template: {metadata: {labels: {k8s-app: kube-dns}}, spec: {containers: [{ports: "
            "[{containerPort: 53}]}]}}}");
    put("/api/v1/namespaces/kube-system/services/kube-dns",
        "spec: {selector: {k8s-app: " + selector +
            "}, ports: [{port: 53, protocol: UDP, targetPort: " + std::to_string(target_port) +
            "}]}");
  }
  void put_dns_endpoints() const {
    put("/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices/kube-dns-x",
        "{metadata: {labels: {kubernetes.io/service-name: kube-dns}}, endpoints: [{}]}");
  }

  std::shared_ptr<MemoryHttp> http = std::make_shared<MemoryHttp>();
  Client api{http};
};

}  // namespace

TEST_CASE_METHOD(AddonCluster, "a cluster that never had an add-on does not miss it") {
  CHECK(core_object_faults(api).empty());
}

TEST_CASE_METHOD(AddonCluster,
                 "a deleted kube-proxy is missed, unless something else does its job") {
  put_all_of_kube_proxy_but_its_pods();
  const auto faults = core_object_faults(api);
  REQUIRE(faults.size() == 1);
  CHECK(faults[0].remedy == "`kcluster init phase addon kube-proxy`");
  SECTION("Cilium") { put("/apis/apps/v1/namespaces/kube-system/daemonsets/cilium"); }
  SECTION("the configuration disables it") {
    put("/api/v1/namespaces/kube-system/configmaps/kubeadm-config",
        "data: {ClusterConfiguration: 'proxy: {disabled: true}'}");
  }
  CHECK(core_object_faults(api).empty());
}

TEST_CASE_METHOD(AddonCluster, "an add-on's pod that crashes is a fault, but not one that starts") {
  const auto put_pod = [&](const std::string& reason) {
    put("/api/v1/namespaces/kube-system/pods/kube-proxy-x",
        "{metadata: {labels: {k8s-app: kube-proxy}}, status: {containerStatuses: [{state: "
        "{waiting: "
        "{reason: " +
            reason + "}}}]}}");
  };
  put_pod("ContainerCreating");
  CHECK(failing_addon_pods(api).empty());
  put_pod("CrashLoopBackOff");
  CHECK(failing_addon_pods(api).size() == 1);
}

TEST_CASE_METHOD(AddonCluster, "CoreDNS may be scaled to zero where other pods serve its Service") {
  put_dns(0, "kube-dns");
  CHECK(dns_scaled_to_zero(api));
  put_dns_endpoints();
  CHECK_FALSE(dns_scaled_to_zero(api));
}

TEST_CASE_METHOD(AddonCluster, "a Service that does not lead to CoreDNS is named with its value") {
  put_dns(2, "kube-dns");
  CHECK(broken_addons(api).empty());
  put_dns(2, "core-dns");
  CHECK_THAT(broken_addons(api).at(0).what,
             Catch::Contains("no endpoints") && Catch::Contains("core-dns"));
  put_dns(2, "kube-dns", 54);
  CHECK_THAT(broken_addons(api).at(0).what, Catch::Contains("targetPort 54"));
}

}  // namespace kcluster
