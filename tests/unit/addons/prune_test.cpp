#include "phases/addons/prune.h"

#include <catch2/catch.hpp>

#include "base/json_in.h"
#include "host/memory_clock.h"
#include "http/memory_http.h"
#include "phases/addons/plan_step.h"
#include "phases/addons/records.h"
#include "plan/pod_images.h"

namespace kcluster {
namespace {

using Titles = std::vector<std::string>;

/// A control plane's agent, with its API server in memory.
class ApiConnection : public Connection {
 public:
  explicit ApiConnection(MemoryHttp& api) : api_(api) {}

  Json exchange(const Json& message, std::string& bytes, const Events&) override {
    if (message.at("op") == agent::api.name) {
      const auto response = forward(message);
      return {{"result", agent::ApiResponse{response.status, response.body}}};
    }
    std::vector<agent::BatchResponse> result;
    for (const auto& request : message.get<agent::ApiBatch>().requests) {
      const auto response = forward(request);
      result.push_back({response.status, response.body.size()});
      bytes += response.body;
    }
    return {{"result", result}};
  }

 private:
  Response forward(const agent::ApiRequest& request) {
    if (request.method == "GET") return api_.get(request.path);
    return api_.send({request.method, request.path, request.body, request.type});
  }

  MemoryHttp& api_;
};

Json object(const std::string& kind, const std::string& name, const std::string& space = "shop") {
  const auto* version = kind == "Deployment"                 ? "apps/v1"
                        : kind == "Database"                 ? "example.com/v1"
                        : kind == "CustomResourceDefinition" ? "apiextensions.k8s.io/v1"
                                                             : "v1";
  Json made{{"apiVersion", version}, {"kind", kind}, {"metadata", {{"name", name}}}};
  if (!space.empty()) made["metadata"]["namespace"] = space;
  return made;
}

Json owned_by(const Json& owner, Json dependent) {
  dependent["metadata"]["ownerReferences"] = {{{"apiVersion", owner["apiVersion"]},
                                               {"kind", owner["kind"]},
                                               {"name", owner["metadata"]["name"]},
                                               {"controller", true}}};
  return dependent;
}

/// A cluster with the add-on "shop".
class ShopCluster {
 public:
  ShopCluster() {
    const auto served = [](const char* kind, const char* name, bool namespaced) {
      return Json{{"kind", kind}, {"name", name}, {"namespaced", namespaced}};
    };
    const Json core{served("PersistentVolumeClaim", "persistentvolumeclaims", true),
                    served("PersistentVolume", "persistentvolumes", false),
                    served("Namespace", "namespaces", false), served("Pod", "pods", true)};
    api_.answer("/api/v1", {200, Json{{"resources", core}}.dump()});
    api_.answer("/apis/example.com/v1",
                {200, Json{{"resources", {served("Database", "databases", true)}}}.dump()});
  }

  /// An object that no add-on has applied.
  void create(const Json& live) { api_.put(cluster_.path_of(live).value(), live); }

  void install(const std::vector<Json>& objects, bool existed_before = false) {
    for (const auto& each : objects) {
      create(each);
      record.objects.push_back(addon_object(each));
      record.objects.back().kept = existed_before;
    }
  }

  void list(const Json& each, const std::string& addon = "shop") {
    plan.listed.push_back({object_identity(each), addon});
  }

  AddonChange plan_prune(bool is_listed = false) {
    save_addon_record("shop", record, cluster_.api());
    Planning planning(cluster_, plan);
    return plan_prune_step("shop", is_listed, nullptr, planning);
  }

  AddonChange plan_upgrade(const Release& rendered) {
    Planning planning(cluster_, plan);
    ListedAddon addon;
    addon.spec.name = addon.spec.chart = "shop";
    return plan_addon_step(addon, {.installed = Release(), .runs_helm = true, .rendered = rendered},
                           planning);
  }

  void prune(const AddonChange& shown) { prune_addon(shown, false, plan, leader_, clock_); }
  bool has(const Json& each) { return !cluster_.read(each).is_null(); }

  AddonRecord record;
  AddonPlan plan;

 private:
  MemoryHttp api_;
  MemoryClock clock_;
  Remote leader_{std::make_unique<ApiConnection>(api_), {}};
  AddonCluster cluster_{leader_, clock_, Millis(0)};
};

Titles deleted_by(const AddonChange& step) {
  Titles titles;
  for (const auto& each : step.objects)
    if (each.deletes()) titles.push_back(object_title(each.object));
  return titles;
}

}  // namespace

TEST_CASE("the plan of an upgrade knows the images of its hooks, also of those without a name") {
  const std::string name = GENERATE("name", "generateName");
  const Json hook{
      {"apiVersion", "v1"},
      {"kind", "Pod"},
      {"metadata", {{name, "migrate"}, {"annotations", {{"helm.sh/hook", "pre-upgrade"}}}}},
      {"spec", {{"containers", {{{"image", "example.com/migrate:2"}}}}}}};
  const auto step = ShopCluster().plan_upgrade(
      parse_release({{"namespace", "shop"}, {"hooks", {{{"manifest", hook.dump()}}}}}));
  REQUIRE(step.objects.size() == 1);
  const auto images = pod_images(step.objects.front().object);
  REQUIRE(images.size() == 1);
  CHECK(images.front().name == "example.com/migrate:2");
}

TEST_CASE("a custom resource is deleted before its operator, and the rest in reverse") {
  ShopCluster shop;
  shop.install({object("Database", "orders"), object("ConfigMap", "settings"),
                object("Deployment", "operator")});
  CHECK(deleted_by(shop.plan_prune()) ==
        Titles{"Database shop/orders", "Deployment shop/operator", "ConfigMap shop/settings"});
}

TEST_CASE("an add-on that stays loses only what it no longer lists") {
  ShopCluster shop;
  shop.install({object("ConfigMap", "old"), object("ConfigMap", "new")});
  shop.list(object("ConfigMap", "new"));
  const auto step = shop.plan_prune(true);
  CHECK(deleted_by(step) == Titles{"ConfigMap shop/old"});
  CHECK(step.removed == "ConfigMap old");
}

TEST_CASE("an object that has moved to another add-on stays") {
  ShopCluster shop;
  shop.install({object("ConfigMap", "settings")});
  shop.list(object("ConfigMap", "settings"), "warehouse");
  shop.plan.choices.allowed_deletions = {"ConfigMap/shop/settings"};
  CHECK(deleted_by(shop.plan_prune()).empty());
}

TEST_CASE("what existed before the add-on goes only if --allow-delete names it") {
  ShopCluster shop;
  SECTION("the object") { shop.install({object("ConfigMap", "settings")}, true); }
  SECTION("its Helm release") {
    shop.install({object("ConfigMap", "settings")});
    shop.record.adopted = true;
  }
  CHECK(deleted_by(shop.plan_prune()).empty());
  shop.plan.choices.allowed_deletions = {"configmap/shop/settings"};
  CHECK(deleted_by(shop.plan_prune()) == Titles{"ConfigMap shop/settings"});
}

TEST_CASE("a claim stays, and a claim that is named takes its volume along") {
  ShopCluster shop;
  auto claim = object("PersistentVolumeClaim", "data");
  auto volume = object("PersistentVolume", "disk", "");
  claim["spec"]["volumeName"] = "disk";
  volume["spec"]["persistentVolumeReclaimPolicy"] = "Delete";
  shop.install({claim});
  shop.create(volume);
  const auto step = shop.plan_prune();
  CHECK(deleted_by(step).empty());
  CHECK_THAT(step.objects.at(0).note,
             Catch::EndsWith("--allow-delete PersistentVolumeClaim/shop/data"));
  shop.plan.choices.allowed_deletions = {"pvc/shop/data"};
  CHECK(deleted_by(shop.plan_prune()) ==
        Titles{"PersistentVolumeClaim shop/data", "PersistentVolume disk"});
}

TEST_CASE("an object stays if a claim would go with it") {
  ShopCluster shop;
  const auto claim = object("PersistentVolumeClaim", "data");
  SECTION("as its owner's owner") {
    shop.install({object("Database", "orders")});
    shop.create(owned_by(object("Database", "orders"), object("Deployment", "server")));
    shop.create(owned_by(object("Deployment", "server"), claim));
  }
  SECTION("as its namespace, even if that is named") {
    shop.install({object("Namespace", "shop", "")});
    shop.plan.choices.allowed_deletions = {"ns/shop"};
    shop.create(claim);
  }
  const auto step = shop.plan_prune();
  CHECK(deleted_by(step).empty());
  CHECK_THAT(step.objects.at(0).note, Catch::StartsWith("the volume claim shop/data would be"));
}

TEST_CASE("a pod's ephemeral claim protects nothing") {
  ShopCluster shop;
  shop.install({object("Pod", "worker")});
  shop.create(owned_by(object("Pod", "worker"), object("PersistentVolumeClaim", "scratch")));
  CHECK(deleted_by(shop.plan_prune()) == Titles{"Pod shop/worker"});
}

TEST_CASE("a claim that appears after the plan was shown still saves its owner") {
  ShopCluster shop;
  const auto database = object("Database", "orders"), settings = object("ConfigMap", "settings");
  shop.install({database, settings});
  const auto shown = shop.plan_prune();
  REQUIRE(deleted_by(shown).size() == 2);
  shop.create(owned_by(database, object("PersistentVolumeClaim", "data")));
  shop.prune(shown);
  CHECK(shop.has(database));
  CHECK_FALSE(shop.has(settings));
}

TEST_CASE("a CRD stays until the garbage collector has deleted what its objects owned") {
  ShopCluster shop;
  const auto definition = object("CustomResourceDefinition", "databases.example.com", "");
  const auto database = object("Database", "orders");
  shop.install({definition, database});
  shop.create(owned_by(database, object("PersistentVolumeClaim", "data")));
  shop.plan.choices.allowed_deletions = {"crd/databases.example.com", "pvc/shop/data"};
  CHECK_THROWS_WITH(shop.prune(shop.plan_prune()),
                    Catch::Contains("garbage collector to delete PersistentVolumeClaim shop/data"));
  CHECK_FALSE(shop.has(database));
  CHECK(shop.has(definition));
  shop.prune(shop.plan_prune());
  CHECK_FALSE(shop.has(definition));
}

}  // namespace kcluster
