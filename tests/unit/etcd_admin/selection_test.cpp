#include "phases/etcd/objects/selection.h"

#include <catch2/catch.hpp>
#include <set>

#include "base/error.h"
#include "base/text.h"
#include "base/yaml.h"
#include "phases/etcd/objects/listing.h"
#include "phases/etcd/objects/words.h"
#include "tests/support/copy_api.h"

namespace kcluster {
namespace {

std::set<std::string> selected_titles(const ObjectSelection& selection, const CopyApi& copy) {
  std::set<std::string> titles;
  for (const auto& each : select_objects(selection, copy.client, {})) titles.insert(each.title());
  return titles;
}

using Titles = std::set<std::string>;

constexpr const char* kShopMaps = "/api/v1/namespaces/shop/configmaps";
constexpr const char* kShopSecrets = "/api/v1/namespaces/shop/secrets";

Json owned_by(const std::string& path) {
  return {{"metadata", {{"ownerReferences", Json::array({{{"uid", path}}})}}}};
}

}  // namespace

TEST_CASE("a kind that cannot be read fails the selection, whose remedy leaves it out") {
  CopyApi copy;
  copy.add("/api/v1/namespaces/shop/configmaps", "prices");
  copy.fail("/api/v1/namespaces/shop/secrets", 500, "unable to transform key");
  try {
    selected_titles({"shop"}, copy);
    FAIL("the Secrets were left out");
  } catch (const Error& error) {
    CHECK_THAT(render(error), Catch::Contains("unable to transform key"));
    CHECK_THAT(error.remedy, Catch::EndsWith(": --exclude secrets"));
  }
  CHECK(selected_titles({.space = "shop", .excluded = {"secrets"}}, copy)
            .contains("ConfigMap shop/prices"));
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

TEST_CASE("types and names are read as kubectl reads them") {
  CopyApi copy;
  copy.define("example.com", "configmaps", "ConfigMap", "Namespaced");
  copy.define("example.com", "orders", "Order", "Namespaced");
  copy.define("example.org", "orders", "Order", "Namespaced");
  copy.add(kShopMaps, "prices");
  copy.add(kShopMaps, "secret");
  copy.add(kShopSecrets, "login");
  copy.add("/apis/example.com/v1/namespaces/shop/configmaps", "custom");
  const auto select = [&](const std::string& words) {
    return selected_titles({"shop", split(words, ' ')}, copy);
  };
  const Titles prices{"ConfigMap shop/prices"}, custom{"ConfigMap shop/custom"};
  CHECK(select("ConfigMap/prices") == prices);
  CHECK(select("configmap prices") == prices);
  CHECK(select("configmap prices secret") ==
        Titles{"ConfigMap shop/prices", "ConfigMap shop/secret"});
  CHECK(select("configmaps secrets").size() == 3);
  CHECK(select("configmaps,secrets").size() == 3);
  CHECK(select("configmaps.example.com") == custom);
  CHECK(select("configmap.v1.example.com") == custom);
  CHECK(select("configmaps.example") == custom);
  CHECK_THROWS_WITH(select("orders"), Catch::Contains("fits several types"));
  CHECK_THROWS_AS(select("configmap price"), NotInBackup);
}

TEST_CASE("a definition brings its resources, and those bring what they owned and what they need") {
  CopyApi copy;
  const std::string orders = "/apis/example.com/v1/namespaces/shop/orders";
  copy.define("example.com", "orders", "Order", "Namespaced");
  copy.add(orders, "first", {{"spec", {{"secretName", "login"}}}});
  copy.add(kShopMaps, "child", owned_by(orders + "/first"));
  copy.add(kShopMaps, "grandchild", owned_by(std::string(kShopMaps) + "/child"));
  copy.add(kShopMaps, "other");
  copy.add(kShopSecrets, "login");
  ObjectSelection selection{"", {"customresourcedefinition/orders.example.com"}, true};
  Titles expected{"CustomResourceDefinition orders.example.com", "Namespace shop",
                  "Order shop/first", "Secret shop/login"};
  selection.excluded = {"configmap/child"};
  CHECK(selected_titles(selection, copy) == expected);
  CHECK_FALSE(
      selected_titles({.space = "shop", .only_rows = true, .excluded = {"configmap/child"}}, copy)
          .contains("ConfigMap shop/grandchild"));
  selection.excluded = {"configmap/chlid"};
  CHECK_THROWS_WITH(selected_titles(selection, copy), Catch::Contains("names none"));
  selection.excluded = {};
  expected.insert({"ConfigMap shop/child", "ConfigMap shop/grandchild"});
  CHECK(selected_titles(selection, copy) == expected);
  CHECK_THROWS_WITH(selected_titles({"", {"orders"}, true}, copy),
                    Catch::Contains("in a namespace"));
  CHECK(selected_titles({"", {"orders"}, true, false, true}, copy) == expected);
}

TEST_CASE("a Helm release brings its objects outside the namespace") {
  CopyApi copy;
  copy.define("example.com", "pools", "Pool", "Cluster");
  copy.add(
      kShopSecrets, "record",
      one_mapping("{type: helm.sh/release.v1, metadata: {labels: {name: db}}}", "test").value());
  for (const std::string release : {"db", "other"})
    copy.add("/apis/example.com/v1/pools", release,
             one_mapping("{metadata: {labels: {app.kubernetes.io/managed-by: Helm}, annotations: "
                         "{meta.helm.sh/release-namespace: shop, meta.helm.sh/release-name: " +
                             release + "}}}",
                         "test")
                 .value());
  CHECK(selected_titles({"", {"namespace", "shop"}, true}, copy) ==
        Titles{"Namespace shop", "Secret shop/record", "Pool db",
               "CustomResourceDefinition pools.example.com"});
}

TEST_CASE("a namespace that the backup has half deleted is no state to go back to") {
  CopyApi copy;
  copy.add("/api/v1/namespaces", "shop", {{"metadata", {{"deletionTimestamp", "then"}}}});
  CHECK_THROWS_AS(selected_titles({"shop", {}, true}, copy), NotInBackup);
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
  const auto rows = select_objects({.space = "shop", .only_rows = true}, copy.client, {});
  const auto whole = select_objects({"shop"}, copy.client, {});
  for (const auto& row : rows) CHECK(row.object.dump().size() < 250);
  CHECK(objects_result({rows}, nullptr, false).words ==
        objects_result({whole}, nullptr, false).words);
  const Json changes{{"ConfigMap shop/edited", "changed"}, {"ConfigMap shop/gone", "deleted"}};
  CHECK(objects_result({rows}, &cluster.client, false).value.at("changes") == changes);
  CHECK(objects_result({whole}, &cluster.client, false).value.at("changes") == changes);
}

}  // namespace kcluster
