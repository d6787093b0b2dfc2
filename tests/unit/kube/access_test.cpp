#include <algorithm>
#include <catch2/catch.hpp>

#include "base/error.h"
#include "base/json_in.h"
#include "host/memory_files.h"
#include "http/memory_http.h"
#include "kube/access/access_store.h"
#include "kube/access/bindings.h"

namespace kcluster {
namespace {

const Time kNow{Seconds(1795271424)};
using Names = std::vector<std::string>;

IssuedCredential issued(const std::string& id, const std::string& name) {
  return {id, name, name.find('@') != std::string::npos, kNow, kNow + std::chrono::days(365)};
}

struct TeamCluster {
  std::shared_ptr<MemoryHttp> http = std::make_shared<MemoryHttp>();
  Client api{http};
  MemoryFiles disk;

  TeamCluster() {
    http->put("/api/v1/namespaces/shop", {{"metadata", {{"name", "shop"}}}});
    change([](AccessList& list) {
      list.set_users({{"carol", {"edit", {"later", "shop"}}}});
      list.credentials = {{"a1", issued("a1", "ana@laptop")}, {"c1", issued("c1", "carol")}};
    });
  }

  void change(const std::function<void(AccessList&)>& edit) {
    change_access({writable_access_copy(disk)}, api, kNow, edit);
  }

  Names bindings() const {
    Names found;
    for (const std::string path : {"clusterrolebindings", "namespaces/shop/rolebindings"})
      for (const auto& each : api.list("/apis/rbac.authorization.k8s.io/v1/" + path))
        found.push_back(string_in(each, "/subjects/0/name") + " " +
                        string_in(each, "/roleRef/name"));
    return found;
  }
};

}  // namespace

TEST_CASE("a credential's bindings follow its user's role, and end with the user") {
  TeamCluster cluster;
  const std::string ana = "kcluster:ana@laptop:a1 cluster-admin";
  CHECK(cluster.bindings() == Names{ana, "kcluster:carol:c1 edit"});
  cluster.change([](AccessList& list) { list.set_users({{"carol", {"view", {"shop"}}}}); });
  CHECK(cluster.bindings() == Names{ana, "kcluster:carol:c1 view"});
  cluster.change([](AccessList& list) { list.set_users({}); });
  cluster.change([](AccessList& list) { list.set_users({{"carol", {"view"}}}); });
  CHECK(cluster.bindings() == Names{ana});
}

TEST_CASE("a cluster that is set back loses a revoked credential again, and regains a later one") {
  TeamCluster earlier, later;
  later.change([](AccessList& list) {
    CHECK(list.revoke("ana").size() == 1);
    list.credentials["c2"] = issued("c2", "carol");
  });
  change_access({writable_access_copy(later.disk)}, earlier.api, kNow, [](AccessList&) {});
  CHECK(earlier.bindings() == Names{"kcluster:carol:c1 edit", "kcluster:carol:c2 edit"});
  earlier.change([](AccessList&) {});  // with a copy that has missed the revocation
  CHECK(earlier.bindings().size() == 2);
}

TEST_CASE("a damaged copy is an error, and no empty list") {
  CHECK_THROWS_AS(parse_access_list("{\"generation\": 1", "it"), Error);
  CHECK(parse_access_list("", "it").empty());
}

}  // namespace kcluster
