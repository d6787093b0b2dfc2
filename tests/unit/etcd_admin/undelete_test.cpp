#include "phases/etcd/undelete_plan.h"

#include <catch2/catch.hpp>

#include "base/json_in.h"
#include "base/yaml.h"

namespace kcluster {
namespace {

using Action = UndeleteStep::Action;

Json saved(const std::string& kind, const std::string& rest, const std::string& metadata = "") {
  return one_mapping("{apiVersion: v1, kind: " + kind + ", metadata: {name: a, uid: old, " +
                         metadata + "}, " + rest + "}",
                     "test")
      .value();
}

Json volume(const std::string& policy, const std::string& claim = "a") {
  return saved("PersistentVolume", "spec: {persistentVolumeReclaimPolicy: " + policy +
                                       ", claimRef: {name: " + claim + ", uid: old}}");
}

}  // namespace

TEST_CASE("an undeleted claim gets its volume only if that was retained for it") {
  const auto claim = saved("PersistentVolumeClaim", "spec: {volumeName: a}");
  SECTION("a volume that is gone is created, and waits for the new claim") {
    const auto steps = plan_undelete({{{claim}, {volume("Retain")}}});
    REQUIRE(steps.size() == 2);
    CHECK(value_in(steps[0].object, "/spec/claimRef") == Json{{"name", "a"}});
    CHECK(string_in(steps[1].object, "/spec/volumeName") == "a");
  }
  SECTION("one that was deleted with it, or serves another claim now, is lost") {
    const auto each = GENERATE(UndeleteInput::Object{volume("Delete")},
                               UndeleteInput::Object{volume("Retain"), volume("Retain", "other")});
    const auto steps = plan_undelete({{{claim}, each}});
    REQUIRE(steps.size() == 1);
    CHECK_THAT(steps[0].note, Catch::Contains("CONTENTS ARE LOST"));
    CHECK_FALSE(steps[0].object["spec"].contains("volumeName"));
  }
  SECTION("one that local-path has kept and then removed is lost, and is not created") {
    const auto steps =
        plan_undelete({.objects = {{claim}, {volume("Retain")}}, .removed_volumes = {"a"}});
    REQUIRE(steps.size() == 1);
    CHECK_THAT(steps[0].note, Catch::Contains("LOST: the volume a was kept, but has been removed"));
  }
  SECTION("the volume of a claim that exists is not touched") {
    CHECK(plan_undelete({{{claim, claim}, {volume("Retain"), volume("Retain")}}}).empty());
  }
}

TEST_CASE("an undeleted Service gives up only what another one has taken") {
  const auto service = saved("Service",
                             "spec: {clusterIP: 10.96.0.5, clusterIPs: [10.96.0.5], "
                             "ports: [{nodePort: 30001}, {nodePort: 30002}]}");
  const auto other =
      saved("Service", "spec: {clusterIPs: [10.96.0.6], ports: [{nodePort: 30002}]}");
  const auto step = plan_undelete({{{service}}, {other}}).at(0);
  CHECK(value_in(step.object, "/spec/ports").dump() == R"([{"nodePort":30001},{}])");
  CHECK(string_in(step.object, "/spec/clusterIP") == "10.96.0.5");
  CHECK_FALSE(plan_undelete({{{service}}, {service}}).at(0).object["spec"].contains("clusterIP"));
}

TEST_CASE("an undelete that was interrupted still gives an object its owner") {
  const auto secret = saved("Secret", "data: {}", "ownerReferences: [{name: b, controller: true}]");
  const auto first = plan_undelete({{{secret}}}).at(0);
  CHECK_FALSE(first.object["metadata"].contains("ownerReferences"));
  CHECK(plan_undelete({{{secret, first.object}}}).at(0).action == Action::adopt);
  CHECK(plan_undelete({{{secret, secret}}}).empty());
}

TEST_CASE("a Calico tier is created before its policy, and never replaced for it") {
  auto policy = saved("NetworkPolicy", "spec: {tier: a}");
  auto tier = saved("Tier", "spec: {order: 1}");
  policy["apiVersion"] = tier["apiVersion"] = "crd.projectcalico.org/v1";
  CHECK(plan_undelete({{{policy}, {tier}}}).at(0).object.at("kind") == "Tier");
  auto reordered = tier;
  reordered["spec"]["order"] = 2;
  CHECK(plan_undelete({{{policy}, {tier, reordered}}, {}, true}).size() == 1);
  CHECK(plan_undelete({{{tier, reordered}}, {}, true}).at(0).action == Action::replace);
}

TEST_CASE("nothing is undeleted into a namespace that is still being deleted") {
  const auto going = saved("Namespace", "spec: {}", "deletionTimestamp: now");
  CHECK_THROWS_WITH(plan_undelete({{{saved("Namespace", "spec: {}"), going}}}),
                    Catch::Contains("still being deleted"));
}

}  // namespace kcluster
