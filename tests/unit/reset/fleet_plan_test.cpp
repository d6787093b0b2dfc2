#include <catch2/catch.hpp>

#include "kubernetes/names.h"
#include "phases/reset/plan/fleet.h"
#include "plan/machines/differences.h"

namespace kcluster {
namespace {

using Catch::Contains;
using Catch::EndsWith;

/// A cluster of the control planes c1, c2, … and the worker w1.
struct Pruning {
  MachinesFile file;
  Survey survey;
  FleetPlan plan;

  explicit Pruning(int control_planes) {
    survey.nodes["w1"]["metadata"]["name"] = "w1";
    for (int i = 1; i <= control_planes; ++i) {
      const auto name = "c" + std::to_string(i);
      survey.nodes[name]["metadata"] = {{"name", name},
                                        {"labels", {{names::control_plane_label, ""}}}};
      survey.listed_members.push_back({name, {"https://" + name + ":2380"}});
    }
  }
  std::string remove(const std::string& node) {
    add_removals({node}, file, survey, {.prune = true}, plan);
    return plan.actions().back().summary;
  }
};

/// What `reset -f` says of a worker on loopback, once the control plane at 10.0.0.1 is reset.
std::string refusal_of_worker_with(const std::vector<std::string>& balanced_servers) {
  Survey survey;
  survey.leader = "c1";
  MachineFacts blank, worker;
  blank.addresses = {"10.0.0.1"};
  worker.addresses = {"10.0.0.2"};
  worker.node = "w1";
  worker.cas = {"ca"};
  worker.server = "https://127.0.0.1:7445";
  worker.balanced_servers = balanced_servers;
  survey.machines = {{{"c1", "10.0.0.1", true}, blank}, {{"w1", "10.0.0.2", false}, worker}};
  std::string text;
  for (const auto& fault : reset_faults(survey, "127.0.0.1:7445"))
    text += fault.what + "; " + fault.remedy;
  return text;
}

}  // namespace

TEST_CASE("each removal of a control plane says how many failures etcd tolerates afterwards") {
  Pruning five(5);
  CHECK(five.remove("w1") == "drain, remove the node, reset");
  CHECK(five.remove("c1") ==
        "drain, remove the control plane and its etcd member c1, reset, delete its local backups; "
        "etcd then has 4 members and tolerates 1 failure");
  CHECK_THAT(five.remove("c2"), EndsWith("3 members and tolerates 1 failure"));
  CHECK_THAT(five.remove("c3"), EndsWith("2 members and tolerates no failure"));
  CHECK_THAT(five.remove("c4"), EndsWith("1 member and tolerates no failure"));
}

TEST_CASE("a control plane that joins earlier in the plan counts as a member") {
  Pruning three(3);
  three.survey.machines.push_back({{"new", "10.0.0.9", true}, MachineFacts()});
  three.plan.add(
      {{{{.machine = "new", .summary = "join", .work = ResetMachine(), .adds_node = true}}}});
  CHECK_THAT(three.remove("c1"), EndsWith("3 members and tolerates 1 failure"));
}

TEST_CASE("a member that is down is one failure that etcd no longer tolerates") {
  Pruning five(5);
  five.survey.nodes["c5"]["status"]["conditions"] = {{{"type", "Ready"}, {"status", "Unknown"}}};
  CHECK_THAT(five.remove("c1"), EndsWith("4 members (1 down) and tolerates no failure"));
}

TEST_CASE("with an external etcd the plan still says that the node is a control plane") {
  Pruning three(3);
  three.survey.listed_members.clear();
  CHECK(three.remove("c1") == "drain, remove the control plane, reset, delete its local backups");
}

TEST_CASE("a control plane that is not reset keeps its backups") {
  Pruning three(3);
  three.survey.nodes["c1"]["status"]["addresses"] = {
      {{"type", "InternalIP"}, {"address", "10.0.0.9"}}};
  three.file.machines.push_back({"heir", "10.0.0.9", true});
  CHECK_THAT(three.remove("c1"), Contains("no reset") && !Contains("backups"));
}

TEST_CASE("a worker that has outlived its control plane is known by its API balancer's servers") {
  CHECK(refusal_of_worker_with({"10.0.0.7:6443", "10.0.0.1:6443"}).empty());
  CHECK_THAT(refusal_of_worker_with({}), Contains("cannot be verified: c1 has none any more"));
  CHECK_THAT(refusal_of_worker_with({"10.9.9.9:6443"}),
             Contains("10.9.9.9:6443") && Contains("run `kcluster reset` there"));
}

}  // namespace kcluster
