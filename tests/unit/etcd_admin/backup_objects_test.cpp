#include "phases/etcd/backup_objects.h"

#include <catch2/catch.hpp>
#include <set>

#include "base/error.h"
#include "tests/support/copy_api.h"

namespace kcluster {
namespace {

std::set<std::string> selected_titles(const ObjectSelection& selection, const CopyApi& copy) {
  std::set<std::string> titles;
  for (const auto& object : select_objects(selection, copy.client))
    titles.insert(object_title(object));
  return titles;
}

}  // namespace

TEST_CASE("a kind that cannot be read fails the selection, whose remedy names the others") {
  CopyApi copy;
  copy.add("/api/v1/namespaces/shop/configmaps", "prices");
  copy.fail("/api/v1/namespaces/shop/secrets", 500, "unable to transform key");
  try {
    selected_titles({"shop"}, copy);
    FAIL("the Secrets were left out");
  } catch (const Error& error) {
    CHECK_THAT(render(error), Catch::Contains("unable to transform key"));
    CHECK_THAT(error.remedy, Catch::EndsWith(": configmaps"));
  }
  CHECK(selected_titles({"shop", {"configmaps"}}, copy).contains("ConfigMap shop/prices"));
}

TEST_CASE("a definition that the cluster never served does not fail a selection") {
  CopyApi copy;
  copy.define("example.com", "orders", "Order", "Namespaced", "False");
  copy.fail("/apis/example.com/v1/namespaces/shop/orders", 404, "not found");
  CHECK(selected_titles({"shop"}, copy).empty());
}

TEST_CASE("a Calico policy brings its tier along, and the definitions of both") {
  CopyApi copy;
  copy.define("crd.projectcalico.org", "networkpolicies", "NetworkPolicy", "Namespaced");
  copy.define("crd.projectcalico.org", "tiers", "Tier", "Cluster");
  const std::string calico = "/apis/crd.projectcalico.org/v1";
  copy.add(calico + "/namespaces/shop/networkpolicies", "vault.deny",
           {{"spec", {{"tier", "vault"}}}});
  copy.add(calico + "/tiers", "vault");
  copy.add(calico + "/tiers", "other");
  CHECK(selected_titles({"shop", {}, true}, copy) ==
        std::set<std::string>{"Namespace shop", "NetworkPolicy shop/vault.deny", "Tier vault",
                              "CustomResourceDefinition networkpolicies.crd.projectcalico.org",
                              "CustomResourceDefinition tiers.crd.projectcalico.org"});
}

TEST_CASE("a table keeps no contents of the objects, and still shows which have changed") {
  CopyApi copy;
  CopyApi cluster;
  const std::string maps = "/api/v1/namespaces/shop/configmaps";
  const Json large{
      {"apiVersion", "v1"}, {"kind", "ConfigMap"}, {"data", {{"a", std::string(100'000, 'x')}}}};
  auto edited = large;
  edited["data"]["b"] = "new";
  for (const auto* name : {"same", "edited", "gone", "kube-root-ca.crt"})
    copy.add(maps, name, large);
  cluster.add(maps, "same", large);
  cluster.add(maps, "edited", edited);
  const auto rows = select_objects({.space = "shop", .only_rows = true}, copy.client);
  const auto whole = select_objects({"shop"}, copy.client);
  CHECK(Json(rows).dump().size() < 2000);
  CHECK(objects_result(rows, nullptr, false).words == objects_result(whole, nullptr, false).words);
  const Json changes{{"ConfigMap shop/edited", "changed"}, {"ConfigMap shop/gone", "deleted"}};
  CHECK(objects_result(rows, &cluster.client, false).value.at("changes") == changes);
  CHECK(objects_result(whole, &cluster.client, false).value.at("changes") == changes);
}

}  // namespace kcluster
