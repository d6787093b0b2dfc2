#include "status/pending_pods.h"

#include <catch2/catch.hpp>

#include "base/yaml.h"
#include "tests/support/fake_api.h"

namespace kcluster {
namespace {

struct TaintedCluster {
  TaintedCluster() {
    add_node("cp", "taints: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]");
  }
  void put(const std::string& path, const std::string& yaml) const {
    api->put(path, read_yaml(yaml, "test").front().root);
  }
  void add_node(const std::string& name, const std::string& spec) const {
    put("/api/v1/nodes/" + name, "{metadata: {name: " + name + "}, spec: {" + spec +
                                     "}, status: {conditions: [{type: Ready, status: 'True'}]}}");
  }
  void add_waiting_pod(const std::string& spec) const {
    put("/api/v1/namespaces/a/pods/p",
        "{metadata: {name: p, namespace: a}, spec: {" + spec +
            "}, status: {phase: Pending, conditions: [{type: PodScheduled, status: 'False', "
            "reason: Unschedulable}]}}");
  }
  std::optional<Finding> finding() const { return no_schedulable_node(Client(api)); }

  std::shared_ptr<FakeApi> api = std::make_shared<FakeApi>();
};

constexpr const char* kMaintenance = "taints: [{key: work, value: now, effect: NoSchedule}]";

}  // namespace

TEST_CASE_METHOD(TaintedCluster, "a taint on all workers is named, with the command to remove it") {
  CHECK_FALSE(finding());
  add_node("w1", kMaintenance);
  add_node("w2", kMaintenance);
  REQUIRE(finding());
  CHECK(finding()->weight == Finding::Weight::warning);
  add_waiting_pod("");
  CHECK(finding()->weight == Finding::Weight::error);
  CHECK(finding()->what ==
        "no node takes pods, because w1, w2 have the taint work=now:NoSchedule (1 Pending)");
  CHECK(finding()->remedy == "`kubectl taint nodes w1 w2 work:NoSchedule-`");
  add_node("w3", "taints: [{key: work, effect: PreferNoSchedule}]");
  CHECK_FALSE(finding());
}

TEST_CASE_METHOD(TaintedCluster, "a taint is not blamed for a waiting pod that tolerates it") {
  add_node("w1", kMaintenance);
  add_waiting_pod(
      GENERATE("tolerations: [{key: work, value: now}]", "tolerations: [{operator: Exists}]"));
  CHECK(finding().value().weight == Finding::Weight::warning);
}

TEST_CASE_METHOD(TaintedCluster, "a cordon on one worker and a taint on the other are both named") {
  add_node("w1", kMaintenance);
  add_node("w2",
           "unschedulable: true, taints: [{key: node.kubernetes.io/unschedulable, effect: "
           "NoSchedule}]");
  add_node("w3", "taints: [{key: node.kubernetes.io/disk-pressure, effect: NoSchedule}]");
  CHECK(finding().value().what ==
        "no node takes pods, because w2 is cordoned and w1 has the taint work=now:NoSchedule");
  CHECK(finding()->remedy == "`kubectl uncordon w2 && kubectl taint nodes w1 work:NoSchedule-`");
}

}  // namespace kcluster
