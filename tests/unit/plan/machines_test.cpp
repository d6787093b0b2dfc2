#include <fmt/format.h>
#include <catch2/catch.hpp>

#include "base/text.h"
#include "config/machines.h"
#include "plan/machines/differences.h"
#include "plan/machines/documents.h"
#include "plan/machines/plan.h"
#include "plan/machines/setup.h"

using namespace kcluster;

namespace {

/// Control planes c0… and workers w0…, all members of a v1.36.8 cluster.
struct Site {
  Site(int control_planes, int workers) {
    file.config.cluster.kubernetes_version = survey.version = "v1.36.8";
    survey.leader = "c0";
    survey.exists = true;
    for (int i = 0; i < control_planes + workers; ++i) {
      const bool control_plane = i < control_planes;
      const MachineSpec spec{
          control_plane ? fmt::format("c{}", i) : fmt::format("w{}", i - control_planes),
          fmt::format("10.0.0.{}", i + 1), control_plane};
      file.machines.push_back(spec);
      survey.machines.push_back({spec, MachineFacts{{spec.address},
                                                    "/usr/bin/kcluster",
                                                    true,
                                                    survey.version,
                                                    {socket_of_runtime("containerd")},
                                                    true,
                                                    spec.name,
                                                    {"ca"},
                                                    "",
                                                    control_plane ? survey.version : ""}});
      survey.nodes[spec.name]["status"]["nodeInfo"]["kubeletVersion"] = survey.version;
    }
  }

  /// Stages apart by blanks, lanes by "|", a lane's actions by ">".
  std::string order(const ApplyChoices& choices = {}) const {
    std::string text;
    for (const auto& stage : plan_apply(file, survey, choices).stages) {
      for (const auto& lane : stage.lanes) {
        for (const auto& action : lane) text += action.machine + ">";
        text.back() = '|';
      }
      text.back() = ' ';
    }
    return std::string(trim(text));
  }

  MachinesFile file;
  Survey survey;
};

}  // namespace

TEST_CASE("new control planes join one by one, new workers side by side") {
  Site site(3, 2);
  CHECK(site.order().empty());
  for (auto& machine : site.survey.machines) machine.facts->node.clear();
  site.survey.exists = false;
  site.survey.nodes.clear();
  CHECK(site.order() == "c0|c1|c2|w0|w1 c0 c1>c2|w0|w1");
}

TEST_CASE("an upgrade takes control planes one by one, then the reachable workers in batches") {
  Site site(2, 6);
  site.file.config.cluster.kubernetes_version = "v1.37.3";
  site.survey.machines[3].facts.reset();
  CHECK(site.order({"40%"}) == "c0 c1 c0 c1 w0|w2 w3|w4 w5");
  CHECK(batch_size("10%", 3) == 1);
  for (const auto* bad : {"0", "", "101%", "2x", "-1"})
    CHECK_THROWS_WITH(batch_size(bad, 3), Catch::Contains("invalid --batch"));
}

TEST_CASE("a file that the cluster cannot follow is refused") {
  Site site(1, 1);
  const auto fault = [&] { return apply_faults(site.file, site.survey, {}).at(0).what; };
  auto& version = site.file.config.cluster.kubernetes_version;
  version = "v1.36.1";
  CHECK(fault() == "the cluster already runs v1.36.8");
  version = "v1.38.0";
  CHECK_THAT(fault(), Catch::Contains("skips a minor"));
  version = "v1.37.3";
  site.survey.nodes["forgotten"];
  CHECK_THAT(fault(), Catch::Contains("leave it behind"));
  site.survey.machines[1].spec.control_plane = true;
  CHECK(identity_faults(site.survey).at(0).what == "it has the other role");
}

TEST_CASE("a new machine's runtime is set up, whether it is there or not") {
  using Words = std::vector<std::string>;
  Site site(1, 0);
  auto& machine = site.survey.machines[0];
  CHECK(packages_to_set_up(site.file, machine).empty());
  machine.facts->node.clear();
  CHECK(packages_to_set_up(site.file, machine) == Words{"containerd"});
  CHECK(missing_packages(site.file, machine).empty());
  machine.unsupported_system = "this is fedora 42";
  CHECK(packages_to_set_up(site.file, machine).empty());
  site.file.config.init.node.cri_socket = socket_of_runtime("cri-o");
  CHECK(missing_packages(site.file, machine) == Words{"cri-o"});
}

TEST_CASE("the set-up scripts are told what the file asks for") {
  const auto file = load_machines(R"(
apiVersion: kcluster.dev/v1alpha1
kind: Machines
machines: [{name: a, address: 10.0.0.1, role: control-plane}]
runtime: cri-o
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.37.3
networking: {podSubnet: "10.244.0.0/16,fd00::/56", serviceSubnet: "10.96.0.0/16,fd01::/112"}
---
{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, failSwapOn: false}
)",
                                  "m.yaml");
  CHECK_THAT(join(setup_command(file, "cri-o", "/s"), " "),
             Catch::StartsWith("/s/setup-container.sh cri-o --version v1.37 ") &&
                 Catch::EndsWith(" --ipv6"));
  CHECK(join(setup_command(file, "kubelet", "/s"), " ") ==
        "/s/setup-kubetools.sh v1.37.3 --keep-swap");
  CHECK_THAT(init_documents(file, file.machines[0]), Catch::Contains("/crio/crio.sock"));
}

TEST_CASE("labels and taints of others stay") {
  const auto node = Json::parse(R"({"metadata": {"labels": {"theirs": "1"}}, "spec": {"taints": [
    {"key": "theirs", "effect": "NoExecute"},
    {"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"}]}})");
  const MachineSpec open{.control_plane = true, .labels = {{"ours", "1"}}, .taints = Json::array()};
  const auto marked = marked_node(node, open);
  CHECK(marked["spec"]["taints"] == Json::array({node["spec"]["taints"][0]}));
  CHECK(marked_node(marked, open) == marked);
  auto back = marked_node(marked, {.control_plane = true});
  back["metadata"].erase("annotations");
  CHECK(back == node);
}

TEST_CASE("a member that the cluster knows by another address is moved") {
  Site site(1, 2);
  const auto register_as = [&](const char* node, const char* address) {
    site.survey.nodes[node]["status"]["addresses"] = {
        {{"type", "InternalIP"}, {"address", address}}};
  };
  register_as("w0", "10.0.0.2");
  CHECK(site.order().empty());
  register_as("w1", "10.0.0.99");
  CHECK(site.order() == "w1");
}

TEST_CASE("a dead control plane that left the file is removed before its replacement joins") {
  Site site(3, 0);
  site.file.install_packages = false;
  site.survey.machines[2].facts->node.clear();
  site.survey.nodes.erase("c2");
  auto& dead = site.survey.nodes["dead"];
  dead["metadata"]["labels"]["node-role.kubernetes.io/control-plane"] = "";
  dead["status"]["conditions"] = {{{"type", "Ready"}, {"status", "Unknown"}}};
  CHECK(site.order({.prune = true}) == "dead c2");
  CHECK_THAT(apply_faults(site.file, site.survey, {}).at(0).remedy, Catch::Contains("--prune"));

  dead["status"]["conditions"][0]["status"] = "True";
  CHECK(site.order({.prune = true}) == "c2 dead");
}

TEST_CASE("the bridge network refuses a new machine on another segment") {
  Site site(1, 1);
  site.file.pod_network.kind = PodNetworkChoice::Kind::bridge;
  auto& facts = *site.survey.machines[1].facts;
  facts.node.clear();
  site.survey.nodes.erase("w0");
  facts.networks = {"10.0.0.0/24"};
  CHECK(apply_faults(site.file, site.survey, {}).empty());
  facts.networks = {"10.0.1.0/24"};
  CHECK_THAT(apply_faults(site.file, site.survey, {}).at(0).what, Catch::Contains("segment"));
}
