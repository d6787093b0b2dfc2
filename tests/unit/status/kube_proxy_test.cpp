#include "status/kube_proxy.h"

#include <catch2/catch.hpp>

#include "base/text.h"
#include "base/timed_out.h"
#include "status/verdict.h"
#include "tests/unit/status/cluster_world.h"

namespace kcluster {
namespace {

constexpr const char* kProxyDaemons = "/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy";

/// `status` on one of the control planes c1 and c2, at 10.0.0.1 and 10.0.0.2.
struct ProxiedCluster : ClusterWorld {
  ProxiedCluster() {
    put_kubelet("c1");
    put_control_plane_node("1", "True");
    put_control_plane_node("2", "True");
    api.put(kProxyDaemons, {{"metadata", {{"name", "kube-proxy"}}}});
  }

  void put_control_plane_node(const std::string& number, const char* ready) {
    const Json labels{{"node-role.kubernetes.io/control-plane", ""}};
    api.put("/api/v1/nodes/c" + number,
            {{"metadata", {{"name", "c" + number}, {"labels", labels}}},
             {"status",
              {{"conditions", {{{"type", "Ready"}, {"status", ready}}}},
               {"addresses", {{{"type", "InternalIP"}, {"address", "10.0.0." + number}}}}}}});
  }

  void put_config_map(const std::string& name, const std::string& key, const std::string& text) {
    api.put("/api/v1/namespaces/kube-system/configmaps/" + name,
            {{"metadata", {{"name", name}}}, {"data", {{key, text}}}});
  }

  ClusterStatus status_with(const std::string& proxy_server, const std::string& endpoint) {
    put_config_map("kube-proxy", "kubeconfig.conf",
                   "clusters: [{cluster: {server: 'https://" + proxy_server + "'}}]");
    put_config_map("kubeadm-config", "ClusterConfiguration",
                   "controlPlaneEndpoint: '" + endpoint + "'");
    auto query = ports();
    query.try_requests = true;
    query.http = [this, others = query.http](const Endpoint& to) {
      if (times_out && !peers.contains(to.url)) throw TimedOut("no response in time");
      return others(to);
    };
    return look_at_cluster(query);
  }

  std::string faults_with(const std::string& proxy_server, const std::string& endpoint) {
    return problems_in(status_with(proxy_server, endpoint));
  }

  MemoryHttp& api = peer("https://balancer:6443");
  bool times_out = false;  ///< instead of refusing, where there is no peer
};

}  // namespace

TEST_CASE_METHOD(ProxiedCluster, "status names kube-proxy's server if it was removed") {
  times_out = GENERATE(false, true);
  CHECK_THAT(faults_with("10.0.0.9:6443", "127.0.0.1:7445"),
             Catch::Contains("points to https://10.0.0.9:6443") &&
                 Catch::Contains("no longer a control plane; `kcluster apply -f FILE`") &&
                 Catch::EndsWith("`kcluster reconfigure endpoint --api-balancer`"));
  CHECK_THAT(faults_with("10.0.0.9:6443", "balancer:6443"),
             Catch::EndsWith("`kcluster reconfigure endpoint balancer:6443`"));
  CHECK_THAT(faults_with("10.0.0.9:6443", ""),
             Catch::EndsWith("`kcluster reconfigure endpoint 10.0.0.1:6443`"));
}

TEST_CASE_METHOD(ProxiedCluster, "status names kube-proxy's server if its node is down") {
  times_out = true;
  CHECK(faults_with("10.0.0.2:6443", "127.0.0.1:7445").empty());  // it may only be busy
  put_control_plane_node("2", "Unknown");
  CHECK_THAT(faults_with("10.0.0.2:6443", "127.0.0.1:7445"), Catch::Contains("c2 is down"));
}

TEST_CASE_METHOD(ProxiedCluster, "an endpoint that refuses kube-proxy is a fault, a slow one not") {
  CHECK_THAT(faults_with("10.0.0.9:6443", "10.0.0.9:6443"), Catch::Contains("connection refused"));
  times_out = true;
  CHECK(faults_with("10.0.0.9:6443", "10.0.0.9:6443").empty());
}

TEST_CASE_METHOD(ProxiedCluster, "kube-proxy may use any address that serves the cluster") {
  CHECK(faults_with("127.0.0.1:7445", "127.0.0.1:7445").empty());
  peer("https://10.0.0.50:6443");
  CHECK(faults_with("10.0.0.50:6443", "balancer:6443").empty());
}

TEST_CASE_METHOD(ProxiedCluster,
                 "a kube-proxy that was deleted is missed, whatever its server was") {
  api.send({"DELETE", kProxyDaemons});
  CHECK_THAT(faults_with("10.0.0.9:6443", "balancer:6443"),
             Catch::Contains("DaemonSet kube-system/kube-proxy is missing") &&
                 !Catch::Contains("points to"));
}

TEST_CASE_METHOD(ProxiedCluster,
                 "the only API server that kube-proxy knows is a point of failure") {
  peer("https://10.0.0.2:6443");
  const auto points = single_points_of_failure(status_with("10.0.0.2:6443", "127.0.0.1:7445"));
  REQUIRE(points.size() == 1);
  CHECK_THAT(points.at("c2").front(), Catch::Contains("kube-proxy"));
  CHECK(single_points_of_failure(status_with("127.0.0.1:7445", "127.0.0.1:7445")).empty());
}

}  // namespace kcluster
