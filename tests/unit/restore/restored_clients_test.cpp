#include <catch2/catch.hpp>

#include "base/json_in.h"
#include "http/memory_http.h"
#include "phases/restore/clients.h"

using namespace kcluster;

namespace {

struct ClusterWithWorkloads {
  std::shared_ptr<MemoryHttp> http = std::make_shared<MemoryHttp>();
  Client api{http};
  std::string said;

  std::string add(const std::string& space, const std::string& kind, const std::string& name) {
    auto path = "/apis/apps/v1/namespaces/" + space + "/" + kind + "/" + name;
    http->put(path, {{"metadata", {{"namespace", space}, {"name", name}}},
                     {"spec", {{"template", {{"spec", {{"serviceAccountName", name}}}}}}}});
    return path;
  }
  void give_role(const std::string& space, const std::string& name) {
    const Json subject{{"kind", "ServiceAccount"}, {"name", name}};
    http->put("/apis/rbac.authorization.k8s.io/v1/namespaces/" + space + "/rolebindings/" + name,
              {{"metadata", {{"namespace", space}, {"name", name}}},
               {"subjects", Json::array({subject})}});
  }
  void restart(const std::string& id) {
    said.clear();
    restart_api_clients(id, "of a test", api, [&](const Event& event) { said += event.text; });
  }
  bool restarted(const std::string& path) const {
    return !value_in(http->object(path).value_or(Json()), "/spec/template/metadata").is_null();
  }
};

}  // namespace

TEST_CASE("API clients in kube-system are restarted once, and the user's own are only named") {
  ClusterWithWorkloads cluster;
  const auto proxy = cluster.add("kube-system", "daemonsets", "kube-proxy");
  const auto without_role = cluster.add("kube-system", "deployments", "static-page");
  const auto database = cluster.add("shop", "statefulsets", "database");
  cluster.add("shop", "deployments", "web");
  cluster.give_role("kube-system", "kube-proxy");
  cluster.give_role("shop", "database");

  cluster.restart("first");
  CHECK(cluster.restarted(proxy));
  CHECK_FALSE(cluster.restarted(without_role));
  CHECK_FALSE(cluster.restarted(database));
  CHECK_THAT(cluster.said,
             Catch::Contains("restarting kube-proxy,") &&
                 Catch::EndsWith("kubectl -n shop rollout restart statefulset/database") &&
                 !Catch::Contains("web"));

  cluster.restart("first");
  CHECK_THAT(cluster.said, !Catch::Contains("kube-proxy"));
  cluster.restart("second");
  CHECK_THAT(cluster.said, Catch::Contains("restarting kube-proxy,"));
}

TEST_CASE("a role given to all service accounts of a namespace makes its workloads API clients") {
  ClusterWithWorkloads cluster;
  cluster.add("shop", "deployments", "web");
  cluster.add("blog", "deployments", "pages");
  const Json group{{"kind", "Group"}, {"name", "system:serviceaccounts:shop"}};
  cluster.http->put("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/shop",
                    {{"metadata", {{"name", "shop"}}}, {"subjects", Json::array({group})}});

  cluster.restart("first");
  CHECK_THAT(cluster.said, Catch::Contains("deployment/web") && !Catch::Contains("pages"));
}
