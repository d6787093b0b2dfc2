#include <catch2/catch.hpp>
#include <random>

#include "base/error.h"
#include "base/json_in.h"
#include "host/memory_clock.h"
#include "http/memory_http.h"
#include "phases/etcd/objects/comparison.h"
#include "phases/etcd/undelete/undelete.h"
#include "tests/support/mortal_ports.h"
#include "tests/unit/etcd_admin/saved_objects.h"

namespace kcluster {
namespace {

/// Drops the status of a new object, as an API server does, and plays the controllers.
class UndeleteCluster : public MemoryHttp {
 public:
  UndeleteCluster() {
    react([](const ApiPath& path, Json& object) {
      if (path.resource == "deployments")
        object["status"] = {{"readyReplicas", 1}, {"replicas", 1}, {"updatedReplicas", 1}};
      if (path.resource == "persistentvolumeclaims") object["status"]["phase"] = "Bound";
      if (const auto address = annotation_in(object, "metallb.io/loadBalancerIPs");
          !address.empty())
        object["status"]["loadBalancer"]["ingress"] = Json::array({{{"ip", address}}});
    });
  }

  Response get(const std::string& path) const override {
    ++reads;
    return MemoryHttp::get(path);
  }

  Response send(const Request& request) override {
    if (const auto refusal = admit(request)) return *refusal;
    if (request.method != "POST") return MemoryHttp::send(request);
    auto body = Json::parse(request.body);
    body.erase("status");
    return MemoryHttp::send({request.method, request.path, body.dump()});
  }

  std::function<std::optional<Response>(const Request&)> admit = [](const Request&) {
    return std::nullopt;
  };
  mutable std::atomic<int> reads = 0;
};

Response refusal_with(int status, const std::string& message) {
  return {status, Json{{"kind", "Status"}, {"message", message}}.dump(), {}};
}

/// All that the command has printed at its end, after "ok" or "failed".
std::string undelete_into(const std::shared_ptr<Http>& http, const std::vector<SavedObject>& backup,
                          const UndeleteChoices& choices = {}) {
  const MemoryClock clock;
  try {
    std::string words = "ok\n";
    for (const auto& each :
         undelete(backup, choices, http, clock, [](auto&, bool) { return true; }))
      words += each.words;
    return words;
  } catch (const Error& error) {
    return "failed\n" + render(error);
  }
}

SavedObject deployment_with(const std::string& name, const std::string& pod = "") {
  return saved_as(
      "Deployment", name,
      "status: {readyReplicas: 1}, spec: {replicas: 1, template: {metadata: {labels: {app: " +
          name + "}}, spec: {" + pod + "}}}",
      "", "apps/v1");
}

std::vector<SavedObject> shop_objects() {
  const std::string applied = "managedFields: [{manager: helm, operation: Apply}]";
  const std::string owned =
      "ownerReferences: [{apiVersion: example.com/v1, kind: Order, name: first, uid: old-first}]";
  return {
      saved_as("Namespace", "shop"),
      saved_as("ServiceAccount", "default", "imagePullSecrets: [{name: login}]"),
      saved_as("Secret", "login", "data: {a: Yg==}", owned),
      saved_as("ConfigMap", "prices", "data: {a: b}", applied),
      saved_as("ConfigMap", "plain", "data: {a: b}"),
      saved_as("NetworkPolicy", "deny", "spec: {a: b}", applied, "networking.k8s.io/v1"),
      saved_as("Order", "first", "spec: {a: b}, status: {phase: Done}", "", "example.com/v1"),
      saved_as("Order", "second", "spec: {a: b}, status: {phase: Done}", owned, "example.com/v1"),
      saved_as("PersistentVolume", "disk",
               "spec: {persistentVolumeReclaimPolicy: Retain, claimRef: {namespace: shop, name: "
               "data, uid: old-data}}",
               applied),
      saved_as("PersistentVolumeClaim", "data", "spec: {volumeName: disk}, status: {phase: Bound}",
               owned),
      saved_as("Service", "web",
               "spec: {type: LoadBalancer}, status: {loadBalancer: {ingress: [{ip: 10.0.0.1}]}}",
               "annotations: {metallb.io/ip-allocated-from-pool: pool}"),
      saved_as("Job", "migrate", "", "", "batch/v1"),
      deployment_with("front", "volumes: [{persistentVolumeClaim: {claimName: data}}]")};
}

/// Each object is deleted, made again with other contents, or left as it was.
std::shared_ptr<UndeleteCluster> damaged_cluster(const std::vector<SavedObject>& backup,
                                                 unsigned seed) {
  std::mt19937 random(seed);
  auto cluster = std::make_shared<UndeleteCluster>();
  for (const auto& each : backup) {
    const auto fate = random() % 4;
    if (fate < 2) continue;
    const auto kind = each.kind();
    const char* change = each.object.contains("data") ? "{data: {a: eA==}}" : "{spec: {a: x}}";
    if (kind == "PersistentVolumeClaim") change = "{spec: {volumeName: newer}}";
    const bool is_remade =
        fate == 2 && kind != "PersistentVolume" && kind != "ServiceAccount" &&
        (kind.empty() || each.object.contains("data") || kind == "PersistentVolumeClaim");
    cluster->put(each.path(), is_remade ? remade(each, change) : each.object);
  }
  return cluster;
}

/// Without the UIDs, which differ from run to run.
Json state_of(const UndeleteCluster& cluster, const std::vector<SavedObject>& backup) {
  Json state;
  for (const auto& each : backup) {
    auto live = cluster.object(each.path());
    if (!live) continue;
    for (const auto* key : {"uid", "resourceVersion"}) (*live)["metadata"].erase(key);
    if ((*live)["metadata"].contains("ownerReferences"))
      for (auto& owner : (*live)["metadata"]["ownerReferences"]) owner.erase("uid");
    state[each.title()] = *live;
  }
  return state;
}

}  // namespace

TEST_CASE(
    "an undelete that is killed and repeated ends as an unbroken one, with each object back or "
    "named") {
  const auto seed = GENERATE(range(1U, 61U));
  const UndeleteChoices choices{.replaces = seed % 2 == 0};
  const auto backup = shop_objects();
  const auto unbroken = damaged_cluster(backup, seed), killed = damaged_cluster(backup, seed);
  const auto expected = undelete_into(unbroken, backup, choices);
  const auto writes = static_cast<unsigned>(unbroken->sent().size());
  const auto life = std::make_shared<Life>(1 + seed * 7 % std::max(writes, 1U), Tear::after);
  crashes([&] { undelete_into(std::make_shared<MortalHttp>(killed, life), backup, choices); });
  const auto said = undelete_into(killed, backup, choices);
  CAPTURE(seed, said);
  CHECK(said == expected);
  CHECK(Json::diff(state_of(*unbroken, backup), state_of(*killed, backup)) == Json::array());
  if (choices.replaces) CHECK_THAT(said, Catch::StartsWith("ok"));
  for (const auto& each : backup) {
    const auto live = killed->object(each.path());
    if (live && differences(each, *live).empty()) continue;
    if (each.kind() != "PersistentVolume") CHECK_THAT(said, Catch::Contains(each.title()));
  }
}

TEST_CASE("an undeleted object has its field owners, its status, its owner and its address") {
  const auto cluster = std::make_shared<UndeleteCluster>();
  const auto backup = shop_objects();
  CHECK_THAT(undelete_into(cluster, backup),
             Catch::StartsWith("ok") && Catch::Contains("may have run"));
  const auto live = [&](std::size_t index) {
    return cluster->object(backup[index].path()).value();
  };
  CHECK(string_in(live(3), "/metadata/managedFields/0/manager") == "helm");
  CHECK(string_in(live(6), "/status/phase") == "Done");
  CHECK(string_in(live(2), "/metadata/ownerReferences/0/uid") ==
        string_in(live(6), "/metadata/uid"));
  CHECK(outside_addresses(live(10)) == "10.0.0.1");
  CHECK(value_in(live(10), "/metadata/annotations") ==
        value_in(backup[10].object, "/metadata/annotations"));
}

TEST_CASE(
    "no workload starts while its policy or its Secret is refused, and the rest gets its owners") {
  const auto refused = GENERATE(as<std::string>(), "/networkpolicies", "/secrets");
  const auto cluster = std::make_shared<UndeleteCluster>();
  cluster->admit = [&](const Request& request) -> std::optional<Response> {
    if (request.path.find(refused) == std::string::npos) return std::nullopt;
    return refusal_with(403, "denied by a rule");
  };
  const auto other = deployment_with("other");
  const auto front = deployment_with("front", "imagePullSecrets: [{name: login}]");
  const auto child = saved_as("ConfigMap", "child", "", "ownerReferences: [{uid: old-parent}]");
  const auto said = undelete_into(
      cluster, {saved_as("NetworkPolicy", "deny", "", "", "networking.k8s.io/v1"),
                saved_as("Secret", "login"), child, saved_as("ConfigMap", "parent"), front, other});
  CHECK_THAT(said, Catch::StartsWith("failed") && Catch::Contains("denied by a rule") &&
                       Catch::Contains("Deployment shop/front: it was held back"));
  CHECK_FALSE(cluster->object(front.path()));
  CHECK(cluster->object(other.path()).has_value() == (refused == "/secrets"));
  CHECK(list_in(*cluster->object(child.path()), "/metadata/ownerReferences").size() == 1);
}

TEST_CASE("what a webhook has to admit is tried again once that webhook runs") {
  const auto cluster = std::make_shared<UndeleteCluster>();
  const auto server = deployment_with("hook");
  cluster->put("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/guard",
               one_mapping("{metadata: {name: guard}, webhooks: [{name: a.example.com, "
                           "clientConfig: {service: {namespace: shop, name: hook}}}]}",
                           "test")
                   .value());
  int calls_after_start = 0;  // more than a failure of another kind gets
  cluster->admit = [&](const Request& request) -> std::optional<Response> {
    if (request.path.find("/networkpolicies") == std::string::npos) return std::nullopt;
    if (cluster->object(server.path()) && ++calls_after_start > 150) return std::nullopt;
    return refusal_with(500, "failed calling webhook \"a.example.com\": connection refused");
  };
  CHECK_THAT(
      undelete_into(cluster, {saved_as("NetworkPolicy", "deny", "", "", "networking.k8s.io/v1"),
                              saved_as("Service", "hook", "spec: {selector: {app: hook}}"), server,
                              deployment_with("front")}),
      Catch::StartsWith("ok\nall 4 objects"));
}

TEST_CASE("an undelete fails if something changes or deletes what it has written") {
  const auto cluster = std::make_shared<UndeleteCluster>();
  cluster->react([](const ApiPath&, Json& object) { object["data"]["key"] = "bmV3"; });
  CHECK_THAT(
      undelete_into(cluster, {saved_as("Secret", "ca", "data: {key: b2xk}")}),
      Catch::StartsWith("failed") && Catch::Contains("was written, but now differs in data.key"));
}

TEST_CASE("a deletion that does not end is reported with its finalizer") {
  const auto cluster = std::make_shared<UndeleteCluster>();
  const auto held = saved_as("ConfigMap", "held", "", "finalizers: [example.com/keep]");
  cluster->put(held.path(),
               remade(held, "{metadata: {deletionTimestamp: '2025-01-01T00:00:00Z'}}"));
  CHECK_THAT(undelete_into(cluster, {held}),
             Catch::Contains("the finalizer example.com/keep holds it") &&
                 Catch::Contains("kubectl patch -n shop configmap/held"));
}

TEST_CASE("an undelete reads each kind, not each object, and creates a plain object at once") {
  const auto cluster = std::make_shared<UndeleteCluster>();
  std::vector<SavedObject> backup;
  for (int i = 0; i < 200; ++i) backup.push_back(saved_as("ConfigMap", "map" + std::to_string(i)));
  CHECK_THAT(undelete_into(cluster, backup), Catch::StartsWith("ok"));
  CHECK(cluster->reads == 2);
  CHECK(cluster->sent().size() == backup.size());
}

TEST_CASE("a volume is set to Retain if its claim or its namespace is being deleted") {
  const std::string going = "deletionTimestamp: '2027-01-01T00:00:00Z'";
  const auto [claim_goes, space_goes] =
      GENERATE(table<bool, bool>({{true, false}, {false, true}, {false, false}}));
  const auto http = std::make_shared<MemoryHttp>();
  const auto volume =
      saved_as("PersistentVolume", "disk", "spec: {persistentVolumeReclaimPolicy: Delete}");
  for (const auto& each : {volume, saved_as("Namespace", "shop", "", space_goes ? going : ""),
                           saved_as("PersistentVolumeClaim", "data", "spec: {volumeName: disk}",
                                    claim_goes ? going : "")})
    http->put(each.path(), each.object);
  Client api(http);
  retain_endangered_volumes({.space = "shop"}, api, {});
  CHECK(string_in(*http->object(volume.path()), "/spec/persistentVolumeReclaimPolicy") ==
        (claim_goes || space_goes ? "Retain" : "Delete"));
}

}  // namespace kcluster
