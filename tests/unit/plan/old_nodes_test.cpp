#include "plan/machines/old_nodes.h"

#include <catch2/catch.hpp>

#include "base/yaml.h"
#include "plan/machines/marks.h"

namespace kcluster {
namespace {

Json old_node(const std::string& yaml) { return inheritance_of(one_mapping(yaml, "node").value()); }

constexpr const char* kLivedIn = R"(
metadata:
  labels: {disk: ssd, kubernetes.io/hostname: w, kubernetes.io/arch: arm64}
  annotations: {example.com/rack: "7", projectcalico.org/IPv4Address: 10.0.0.9/24}
spec:
  unschedulable: true
  taints:
  - {key: gpu, effect: NoSchedule}
  - {key: node.kubernetes.io/unreachable, effect: NoExecute}
)";
constexpr const char* kUntaintedControlPlane =
    "metadata: {labels: {node-role.kubernetes.io/control-plane: ''}}";

}  // namespace

TEST_CASE("a new node gets what people set on the old one, and nothing of the old machine") {
  const auto old = old_node(kLivedIn);
  CHECK(inherited_marks(old) == std::vector<std::string>{"label disk=ssd", "taint gpu:NoSchedule",
                                                         "annotation example.com/rack",
                                                         "cordoned"});
  Json fresh;
  fresh["metadata"]["labels"]["kubernetes.io/arch"] = "amd64";
  const auto node = with_inheritance(fresh, old);
  CHECK(node["metadata"]["labels"] == Json({{"disk", "ssd"}, {"kubernetes.io/arch", "amd64"}}));
  CHECK(node["metadata"]["annotations"].size() == 1);
  CHECK(node["spec"]["unschedulable"] == true);
  CHECK(with_inherited_taints({"w", "10.0.0.2"}, old, {}).taints.dump() ==
        R"([{"effect":"NoSchedule","key":"gpu"}])");
}

TEST_CASE("a node that was being rebooted at the time of the backup is not cordoned for good") {
  CHECK(inherited_marks(old_node("{metadata: {annotations: {kcluster/cordoned-for-maintenance: a}},"
                                 " spec: {unschedulable: true}}"))
            .empty());
}

TEST_CASE("a control plane that ran workloads still does, and the role follows the file") {
  const auto old = old_node(kUntaintedControlPlane);
  CHECK(inherited_marks(old) == std::vector<std::string>{"no control-plane taint"});
  CHECK(with_inherited_taints({"c", "10.0.0.1", true}, old, {}).taints == Json::array());
  CHECK(with_inheritance(Json::object(), old).empty());
  CHECK(with_inherited_taints({"w", "10.0.0.2", true}, old_node(kLivedIn), {}).taints.size() == 2);
}

TEST_CASE("a label or taint that has left the file does not come back with the old node's") {
  MachineSpec spec{"w", "10.0.0.2"};
  spec.labels["pool"] = "a";
  spec.taints = Json::parse(R"([{"key": "pool", "effect": "NoSchedule"}])");
  const auto old = inheritance_of(marked_node(old_node(kLivedIn), spec, {}));
  const auto record = machine_record(spec, old);
  const MachineSpec plain{"w", "10.0.0.2"};
  CHECK(with_inherited_taints(plain, old, record).taints.size() == 1);
  CHECK_FALSE(
      marked_node(with_inheritance(Json::object(), old), plain, record)["metadata"]["labels"]
          .contains("pool"));
}

}  // namespace kcluster
