#include <catch2/catch.hpp>

#include "base/json_in.h"
#include "phases/etcd/objects/comparison.h"
#include "phases/etcd/undelete/plan.h"
#include "phases/etcd/undelete/readiness.h"
#include "phases/etcd/undelete/sent_object.h"
#include "tests/unit/etcd_admin/saved_objects.h"

namespace kcluster {
namespace {

using Action = UndeleteStep::Action;
using Role = SavedObject::Role;
using Lines = std::vector<std::string>;

constexpr UndeleteChoices kReplacing{.replaces = true}, kRerunning{.reruns = true};
constexpr const char* kGoing = "{metadata: {deletionTimestamp: '2025-01-01T00:00:00Z'}}";

/// Keeps the input, into which the steps point.
struct Planned {
  Planned(UndeleteInput given, const UndeleteChoices& choices = {}) : input(std::move(given)) {
    for (const auto& each : input.objects)
      if (each.saved.kind() == "PersistentVolume" && each.live)
        input.volumes[each.saved.name()] = *each.live;
    mark_going(input);
    steps = plan_undelete(input, choices);
  }

  Lines lines() const {
    constexpr const char* kWords[] = {"retain",  "create", "replace", "recreate",
                                      "release", "adopt",  "keep",    "skip"};
    Lines all;
    for (const auto& step : steps)
      all.push_back(std::string(kWords[static_cast<int>(step.action)]) + " " +
                    string_in(step.object, "/metadata/name") + (step.is_loss ? "!" : ""));
    return all;
  }

  UndeleteInput input;
  std::vector<UndeleteStep> steps;
};

SavedObject volume_of(const std::string& policy, const std::string& phase = "Released",
                      const std::string& claim = "data", const std::string& name = "disk") {
  return saved_as("PersistentVolume", name,
                  "status: {phase: " + phase +
                      "}, spec: {persistentVolumeReclaimPolicy: " + policy +
                      ", claimRef: {namespace: shop, name: " + claim + ", uid: old-data}}");
}

Json pod_on_claim(const std::string& owners = "ownerReferences: [{controller: true}]") {
  return saved_as("Pod", "db-0",
                  "spec: {nodeName: a, volumes: [{persistentVolumeClaim: {claimName: data}}]}",
                  owners)
      .object;
}

SavedObject balancer(const std::string& name, const std::string& address) {
  return saved_as(
      "Service", name,
      "spec: {type: LoadBalancer}, status: {loadBalancer: {ingress: [{ip: " + address + "}]}}",
      "annotations: {metallb.io/ip-allocated-from-pool: pool}");
}

const auto kClaim = saved_as("PersistentVolumeClaim", "data", "spec: {volumeName: disk}");

}  // namespace

TEST_CASE("an undeleted claim gets its volume only if that was retained for it") {
  SECTION("a volume that is gone is created, and waits for the new claim") {
    const Planned plan({{{kClaim}, {volume_of("Retain")}}});
    REQUIRE(plan.lines() == Lines{"create disk", "create data"});
    CHECK_FALSE(value_in(plan.steps[0].object, "/spec/claimRef").contains("uid"));
    CHECK(string_in(plan.steps[1].object, "/spec/volumeName") == "disk");
  }
  SECTION("one that was deleted with it, or serves another claim now, is lost") {
    const auto each = GENERATE(
        UndeleteInput::Object{volume_of("Delete")},
        UndeleteInput::Object{volume_of("Delete"), volume_of("Delete").object},
        UndeleteInput::Object{volume_of("Retain"), volume_of("Retain", "Bound", "other").object});
    const Planned plan({{{kClaim}, each}});
    REQUIRE(plan.lines() == Lines{"create data!"});
    CHECK_THAT(plan.steps[0].note, Catch::Contains("CONTENTS ARE LOST"));
    CHECK_FALSE(plan.steps[0].object["spec"].contains("volumeName"));
  }
  SECTION("one that local-path has kept and then removed is lost, and is not created") {
    const Planned plan({.objects = {{kClaim}, {volume_of("Retain")}}, .removed_volumes = {"disk"}});
    CHECK_THAT(plan.steps.at(0).note, Catch::Contains("disk was kept, but has been removed"));
  }
  SECTION("the volume of a claim that exists is not touched") {
    const auto volume = volume_of("Delete", "Bound");
    CHECK(Planned({{{kClaim, kClaim.object}, {volume, volume.object}}}).steps.empty());
  }
}

TEST_CASE("the volume of a claim that is being deleted is retained before all else") {
  const auto volume = volume_of("Delete", "Bound");
  UndeleteInput input{{{kClaim, remade(kClaim, kGoing)}, {volume, volume.object}}};
  CHECK(Planned(input).lines() == Lines{"retain disk", "release disk", "create data"});
  input.pods = {pod_on_claim()};
  const Planned held(input);
  REQUIRE(held.lines() == Lines{"retain disk", "keep data!"});
  CHECK_THAT(held.steps[1].note, Catch::Contains("pvc-protection") && Catch::Contains("db-0"));
  CHECK(Planned(input, kReplacing).lines() ==
        Lines{"retain disk", "release disk", "recreate data"});
  input.pods = {pod_on_claim("")};
  CHECK(Planned(input, kReplacing).lines() == Lines{"retain disk", "keep data!"});
}

TEST_CASE("a claim that was made again is a loss, and replacing it keeps the newer volume") {
  const auto old = volume_of("Retain");
  UndeleteInput input{{{kClaim, remade(kClaim, "{spec: {volumeName: newer}}")}, {old, old.object}}};
  input.volumes["newer"] = volume_of("Delete", "Bound", "data", "newer").object;
  const Planned kept(input);
  REQUIRE(kept.lines() == Lines{"keep data!"});
  CHECK_THAT(kept.steps[0].note, Catch::EndsWith("its data is in the volume disk"));
  CHECK(kept.steps[0].blocks_users);
  CHECK(Planned(input, kReplacing).lines() ==
        Lines{"retain newer", "release disk", "recreate data"});
  input.objects[0].live = remade(kClaim, "{spec: {volumeName: null}}");
  CHECK(Planned(input).lines() == Lines{"release disk", "keep data"});
}

TEST_CASE("an undeleted Service gives up only what another one has taken") {
  const auto service = saved_as("Service", "web",
                                "spec: {clusterIP: 10.96.0.5, clusterIPs: [10.96.0.5], "
                                "ports: [{nodePort: 30001}, {nodePort: 30002}]}");
  auto other = saved_as("Service", "other", "spec: {ports: [{nodePort: 30002}]}").object;
  const auto sent = Planned({{{service}}, {other}}).steps.at(0).object;
  CHECK(value_in(sent, "/spec/ports").dump() == R"([{"nodePort":30001},{}])");
  CHECK(string_in(sent, "/spec/clusterIP") == "10.96.0.5");
  other["spec"]["clusterIPs"] = {"10.96.0.5"};
  CHECK_FALSE(Planned({{{service}}, {other}}).steps.at(0).object["spec"].contains("clusterIP"));
}

TEST_CASE("a LoadBalancer asks for its old address, before those that must take any") {
  const auto admin = balancer("admin", "10.0.0.1"), web = balancer("web", "10.0.0.2");
  const Planned plan({{{admin}, {web}}, {balancer("other", "10.0.0.1").object}});
  REQUIRE(plan.lines() == Lines{"create web", "create admin"});
  CHECK(annotation_in(plan.steps[0].object, "metallb.io/loadBalancerIPs") == "10.0.0.2");
  CHECK(plan.steps[1].note ==
        "it cannot get its address 10.0.0.1, which Service shop/other has now");
  const Planned moved({{{web, remade(balancer("web", "10.0.0.9"))}}});
  REQUIRE(moved.lines() == Lines{"keep web!"});
  CHECK_THAT(moved.steps[0].note, Catch::Contains("address (10.0.0.2, now 10.0.0.9)"));
}

TEST_CASE("what pods need comes before them, and an operator's resource after its data") {
  const auto token = saved_as("Secret", "token", "type: kubernetes.io/service-account-token");
  const Planned plan(
      {{{saved_as("ResourceQuota", "quota")},
        {saved_as("Deployment", "web")},
        {saved_as("Database", "db", "", "", "example.com/v1")},
        {saved_as("NetworkPolicy", "deny", "spec: {tier: top}", "", "crd.projectcalico.org/v1")},
        {token},
        {saved_as("Tier", "top", "", "", "crd.projectcalico.org/v1")},
        {saved_as("ServiceAccount", "ci")},
        {saved_as("Namespace", "shop")}}});
  CHECK(plan.lines() == Lines{"create shop", "create top", "create ci", "create deny",
                              "create token", "create db", "create web", "create quota"});
  CHECK_THAT(plan.steps.at(4).note, Catch::Contains("copies of the old one do not work"));
}

TEST_CASE("nothing that may have run since the backup runs again unasked") {
  const auto running = saved_as("Job", "running");
  const auto done =
      saved_as("Job", "done", "status: {conditions: [{type: Complete, status: 'True'}]}");
  const auto pipeline =
      saved_as("Run", "pipeline", "status: {startTime: then}", "", "example.com/v1");
  const auto note = saved_as("ConfigMap", "note", "", "ownerReferences: [{uid: old-pipeline}]");
  const UndeleteInput input{{{note}, {pipeline}, {running}, {done}}};
  CHECK(Planned(input).lines() == Lines{"skip note", "skip pipeline", "skip running", "skip done"});
  CHECK(Planned(input, kRerunning).lines() ==
        Lines{"create note", "create pipeline", "create running", "skip done"});
  const UndeleteInput named{{{with_role(done, Role::named)}}};
  CHECK(Planned(named).lines() == Lines{"skip done!"});
  CHECK(Planned(named, kRerunning).lines() == Lines{"create done"});
}

TEST_CASE("controllers make their own objects again, except under a paused Deployment") {
  const auto* of_web = "ownerReferences: [{kind: Deployment, uid: old-web, controller: true}]";
  const auto set = saved_as("ReplicaSet", "set", "", of_web);
  const auto scratch =
      saved_as("PersistentVolumeClaim", "scratch", "", "ownerReferences: [{kind: Pod}]");
  CHECK(Planned({{{set}, {scratch}, {saved_as("Deployment", "web")}}}).lines() ==
        Lines{"create web"});
  CHECK(Planned({{{set}, {saved_as("Deployment", "web", "spec: {paused: true}")}}}).lines() ==
        Lines{"create set", "create web"});
  CHECK(Planned({{{with_role(set, Role::named)}}}).lines() == Lines{"skip set!"});
}

TEST_CASE("an object that differs is a loss if it was named, or made again with other contents") {
  const auto login = saved_as("Secret", "login", "data: {password: b2xk}");
  auto edited = login.object;
  edited["data"]["password"] = "bmV3";
  CHECK(Planned({{{login, edited}}}).lines() == Lines{"keep login"});
  CHECK(Planned({{{with_role(login, Role::named), edited}}}).lines() == Lines{"keep login!"});
  CHECK(Planned({{{with_role(login, Role::needed), edited}}}, kReplacing).steps.empty());
  CHECK(Planned({{{login, remade(login, "{data: {more: eA==}}")}}}).lines() == Lines{"keep login"});
  const Planned again({{{login, remade(login, "{data: {password: bmV3}}")}}});
  CHECK(again.lines() == Lines{"keep login!"});
  CHECK(again.steps.at(0).note == "it was made again, and differs in data.password");
}

TEST_CASE("a definition is replaced only if it was asked for") {
  const auto definition = saved_as("CustomResourceDefinition", "a", "spec: {versions: [1, 2]}");
  const auto older = remade(definition, "{spec: {versions: [1]}}");
  CHECK(Planned({{{with_role(definition, Role::needed), older}}}, kReplacing).steps.empty());
  CHECK(Planned({{{with_role(definition, Role::named), older}}}, kReplacing).steps.at(0).action ==
        Action::replace);
}

TEST_CASE("all in a namespace that is being deleted is planned as missing") {
  const auto space = saved_as("Namespace", "shop");
  const auto held = saved_as("ConfigMap", "held", "", "finalizers: [example.com/keep]");
  const auto other = saved_as("ConfigMap", "other");
  const Planned plan(
      {{{space, remade(space, kGoing)}, {held, remade(held, kGoing)}, {other, other.object}}});
  REQUIRE(plan.lines() == Lines{"create shop", "create held", "create other"});
  CHECK_THAT(plan.steps[1].note, Catch::EndsWith("the finalizer example.com/keep holds it"));
}

TEST_CASE("revoked access does not come back unasked") {
  const auto token = saved_as("Secret", "join", "type: bootstrap.kubernetes.io/token");
  const auto binding = with_role(saved_as("ClusterRoleBinding", "ci"), Role::suggested);
  const Planned plan({{{token}, {binding}}});
  REQUIRE(plan.lines() == Lines{"skip join", "skip ci"});
  CHECK_THAT(plan.steps[1].remedy, Catch::EndsWith(": clusterrolebinding/ci"));
}

TEST_CASE("a restored status refers to the new generation only where it was up to date") {
  const auto order = saved_as(
      "Order", "a", "status: {observedGeneration: 7, conditions: [{observedGeneration: 6}]}",
      "generation: 7", "example.com/v1");
  CHECK(status_to_send(order, {{"metadata", {{"generation", 1}}}}).dump() ==
        R"({"conditions":[{"observedGeneration":0}],"observedGeneration":1})");
}

TEST_CASE("a workload has to be as ready as it was, and no readier") {
  const auto web = saved_as("Deployment", "web", "spec: {replicas: 3}, status: {readyReplicas: 2}");
  CHECK(missing_readiness(web, remade(web, "{status: {readyReplicas: 1}}")) ==
        "1 of 2 pods are ready");
  CHECK_FALSE(missing_readiness(web, web.object));
  CHECK_FALSE(was_ready(saved_as("Deployment", "broken", "spec: {replicas: 3}")));
}

}  // namespace kcluster
