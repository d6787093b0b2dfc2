#include <fmt/format.h>
#include <catch2/catch.hpp>

#include "base/text.h"
#include "config/machines.h"
#include "phases/apply/plan/faults.h"
#include "phases/apply/plan/network_move.h"
#include "phases/apply/plan/planner.h"
#include "phases/repair/plan/fleet.h"
#include "phases/upgrade/plan/fleet.h"
#include "phases/upgrade/plan/fleet_path.h"
#include "phases/upgrade/plan/fleet_rollback.h"
#include "plan/images.h"
#include "plan/machines/differences.h"
#include "plan/machines/documents.h"
#include "plan/machines/membership.h"
#include "plan/machines/recovery.h"
#include "plan/machines/runtime.h"
#include "plan/machines/setup.h"
#include "plan/machines/survey.h"
#include "plan/machines/together.h"
#include "plan/versions/etcd_step.h"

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
    file.config.init.node.image_pull_policy = "Never";
  }

  /// No machine is in a cluster.
  void reset() {
    for (auto& machine : survey.machines) machine.facts->node.clear();
    survey.exists = false;
    survey.nodes.clear();
  }

  std::vector<std::string> actions_of(const std::string& name,
                                      const ApplyChoices& choices = {}) const {
    std::vector<std::string> summaries;
    for (const auto& action : plan_apply(file, survey, choices).actions())
      if (action.machine == name) summaries.push_back(action.summary);
    return summaries;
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

TEST_CASE("containerd 2 is required from v1.39 on") {
  const Site site(1, 0);
  CHECK_FALSE(oldest_containerd(with_version(site.file, "v1.38.0")));
  CHECK(oldest_containerd(with_version(site.file, "v1.39.0")) == Version{2, 0, 0});
}

TEST_CASE("the move to Calico says when policies hold, and what a failure leaves stopped") {
  Site site(1, 1);
  site.survey.moves_to_calico = true;
  for (auto& machine : site.survey.machines) machine.facts->has_bridge_parts = true;
  CHECK_THAT(notice_of_network_move(site.survey), Catch::Contains("until calico-node is ready"));
  const auto actions = plan_apply(site.file, site.survey, {}).actions();
  REQUIRE(actions.size() == 4);
  CHECK(actions.front().failure_hint.empty());
  for (const auto& action : std::span(actions).subspan(1))
    CHECK_THAT(action.failure_hint, Catch::Contains("stay stopped"));
}

TEST_CASE("new control planes join a cluster one by one, new workers side by side") {
  Site site(3, 2);
  CHECK(site.order().empty());
  for (auto& machine : std::span(site.survey.machines).subspan(1)) machine.facts->node.clear();
  choose_initial_control_planes(site.file, site.survey);
  CHECK(site.order() == "c1|c2|w0|w1 c1>c2|w0|w1");
}

TEST_CASE("a new cluster's control planes start together, once all have the CAs") {
  Site site(3, 2);
  site.reset();
  choose_initial_control_planes(site.file, site.survey);
  CHECK(join(site.survey.initial_control_planes, ",") == "c0=10.0.0.1,c1=10.0.0.2,c2=10.0.0.3");
  CHECK(site.order() == "c0|c1|c2|w0|w1 c0>c1>c2 c0|c1|c2 c1>c2|w0|w1 c0|c1|c2");
}

TEST_CASE("they start one by one where they would not form a quorum that can lose one") {
  Site two(2, 0), external(3, 0), begun(3, 0);
  external.file.config.cluster.external_etcd.emplace();
  begun.survey.machines[0].facts->unfinished =
      Unfinished::init;  // by a release that knew no other way
  for (auto* site : {&two, &external, &begun}) {
    site->reset();
    choose_initial_control_planes(site->file, site->survey);
    CHECK(site->survey.initial_control_planes.empty());
  }
}

TEST_CASE("a start that was interrupted goes on with the same control planes and the same first") {
  Site site(4, 0);
  site.reset();
  site.survey.leader = "c2";
  site.survey.machines[2].facts->unfinished = Unfinished::init;
  site.survey.machines[2].facts->initial_control_planes = {"c1=10.0.0.2", "c2=10.0.0.3",
                                                           "c0=10.0.0.1"};
  choose_initial_control_planes(site.file, site.survey);
  CHECK(site.survey.leader == "c1");
  CHECK(site.actions_of("c0").at(2) == "start the control plane");
  CHECK(site.actions_of("c3").at(1) == "join as a control plane");
}

TEST_CASE("an initial control plane that was lost is started later, or removed with --prune") {
  Site site(3, 0);
  site.survey.initial_control_planes = {"c0=10.0.0.1", "c1=10.0.0.2", "c2=10.0.0.3"};
  site.survey.etcd_members = {{"c0", true}, {"c1", true}, {"c2", false}};
  site.survey.machines[2].facts->node.clear();
  site.survey.nodes.erase("c2");
  SECTION("it is back") { CHECK(site.actions_of("c2").at(2) == "start the control plane"); }
  SECTION("it had joined, and was reset") {
    site.survey.etcd_members.erase("c2");
    CHECK(site.actions_of("c2").at(1) == "join as a control plane");
  }
  SECTION("it is gone") {
    site.file.machines.pop_back();
    site.survey.machines.pop_back();
    CHECK_THAT(apply_faults(site.file, site.survey, {}).at(0).remedy, Catch::Contains("--prune"));
    CHECK(apply_faults(site.file, site.survey, {.prune = true}).empty());
    CHECK(site.actions_of("c0", {.prune = true}).at(0) == "remove the etcd member c2");
  }
}

TEST_CASE("before an upgrade, all machines fetch what they lack side by side") {
  Site site(1, 2);
  site.file.config.init.node.image_pull_policy.clear();
  CHECK(site.order().empty());
  site.file.config.cluster.kubernetes_version = "v1.37.3";
  site.survey.machines[2].facts->images = worker_images(site.file.config);
  CHECK(site.order() == "c0>c0|w0>w0|w1 c0 c0 w0 w1");
  CHECK(site.actions_of("w0") == std::vector<std::string>{"download the kubelet v1.37.3",
                                                          "pull the images of v1.37.3",
                                                          "drain, upgrade the kubelet to v1.37.3"});
  CHECK(FleetUpgrade(site.file, site.survey).images_to_pull(site.survey.machines[0]).size() == 7);
  CHECK(FleetUpgrade(site.file, site.survey).images_to_pull(site.survey.machines[1]).size() == 3);
}

TEST_CASE("an upgrade takes control planes one by one, then the reachable workers in batches") {
  Site site(2, 6);
  site.file.config.cluster.kubernetes_version = "v1.37.3";
  site.survey.machines[3].facts.reset();
  CHECK(site.order({.drain = {"40%"}}) == "c0|c1|w0|w2|w3|w4|w5 c0 c1 c0 c1 w0|w2 w3|w4 w5");
  CHECK(batch_size("10%", 3) == 1);
  for (const auto* bad : {"0", "", "101%", "2x", "-1"})
    CHECK_THROWS_WITH(batch_size(bad, 3), Catch::Contains("invalid --batch"));
}

TEST_CASE("the plan shows that a new control plane gets the virtual IP's peers") {
  Site site(3, 0);
  site.file.virtual_ip = "10.0.0.100";
  site.survey.machines.back().facts->node.clear();
  site.survey.nodes.erase("c2");
  CHECK_THAT(
      join(site.actions_of("c2"), "; "),
      Catch::Contains("join as a control plane; share the virtual IP among the control planes"));
}

TEST_CASE("the plan updates the API balancers that lack a server, but only along with a change") {
  Site site(2, 1);
  site.file.use_api_balancer();
  site.survey.endpoint = site.file.endpoint();
  for (auto& machine : site.survey.machines) {
    machine.facts->haproxy = true;
    machine.facts->server = "https://" + site.survey.endpoint;
    machine.facts->balanced_servers = {"10.0.0.1:6443", "10.0.0.2:6443"};
  }
  site.survey.machines.back().facts->balanced_servers.pop_back();
  CHECK(site.order().empty());
  site.survey.machines.front().facts->same_program = false;
  CHECK(site.order() == "c0 w0");
  CHECK(site.actions_of("w0") == std::vector<std::string>{"update the API balancer's servers"});

  SECTION("one that is pointed at all control planes needs no update afterwards") {
    for (auto& machine : site.survey.machines)
      machine.facts->advertise_address = machine.spec.address;
    site.survey.machines.back().facts->balanced_servers = {"10.0.0.99:6443"};
    CHECK(site.actions_of("w0") ==
          std::vector<std::string>{"point the API balancer at the control planes"});
    site.survey.machine("c1").facts->node.clear();  // it has yet to join
    CHECK(site.actions_of("w0").back() == "update the API balancer's servers");
  }
}

TEST_CASE("several etcd members go to the patch release that their next minor needs, one by one") {
  Site site(3, 1);
  auto& machines = site.survey.machines;
  for (auto& machine : std::span(machines).first(3))
    machine.facts->etcd_image = "mirror.test:5000/etcd:3.6.8-0@sha256:abc";
  const std::string image = "mirror.test:5000/etcd:3.6.11-0";
  const auto steps = [&] {
    std::string text;
    for (const auto& action : plan_apply(site.file, site.survey, {}).actions())
      if (const auto* etcd = action.work.as<UpgradeEtcd>())
        text += action.machine + "=" + etcd->tag + " ";
    return text;
  };
  CHECK(steps().empty());
  site.file.config.cluster.kubernetes_version = "v1.37.3";

  SECTION("before the first control plane is upgraded, with the image pulled beforehand") {
    CHECK(steps() == "c0=3.6.11-0 c1=3.6.11-0 c2=3.6.11-0 ");
    CHECK(site.order() == "c0|c1|c2|w0 c0 c1 c2 c0 c1 c2 c0 c1 c2 w0");
    CHECK(site.actions_of("c0").at(1) == "upgrade etcd to 3.6.11-0 first");
    site.file.config.init.node.image_pull_policy.clear();
    CHECK(FleetUpgrade(site.file, site.survey).images_to_pull(machines[1]).back() == image);
    site.survey.settings.push_back({{"key", "imageRepository"}});
    CHECK(FleetUpgrade(site.file, site.survey).images_to_pull(machines[1]).back() ==
          "registry.k8s.io/etcd:3.6.11-0");
  }
  SECTION("an interrupted run goes on where it stopped") {
    machines[0].facts->etcd_image = machines[1].facts->etcd_image = image;
    machines[1].facts->unfinished = Unfinished::upgrade_etcd;
    CHECK(steps() == "c1= c2=3.6.11-0 ");
  }
  SECTION("machines that may not pull need the image before anything changes") {
    machines[0].facts->images = machines[2].facts->images = {image};
    const auto faults = apply_faults(site.file, site.survey, {});
    REQUIRE(faults.size() == 1);
    CHECK(faults[0].name == "c1");
    site.file.bundle = "images.tar";
    site.file.install_packages = false;
    for (auto& machine : machines) machine.facts->kubelet = site.file.version();
    CHECK_THAT(apply_faults(site.file, site.survey, {}).at(0).remedy,
               Catch::Contains("pull --image " + image));
    site.file.bundled_images = {{image, "amd64"}};
    CHECK(apply_faults(site.file, site.survey, {}).empty());
  }
  SECTION("but not") {
    SECTION("once a member has gone up") { machines[0].facts->etcd_image = "etcd:3.7.0-0"; }
    SECTION("during an upgrade") { machines[0].facts->upgrade_target = "v1.37.3"; }
    SECTION("for one member") {
      machines[1].facts->etcd_image = machines[2].facts->etcd_image = "";
    }
    SECTION("for a pinned etcd") { site.file.config.cluster.local_etcd.image_tag = "3.6.8-0"; }
    SECTION("if the file ignores the check") {
      site.file.config.init.node.ignore_preflight_errors = {"EtcdVersionSkew"};
    }
    SECTION("after an upgrade that kept etcd") {
      for (auto& machine : std::span(machines).first(3))
        machine.facts->control_plane = site.survey.version = "v1.37.3";
    }
    CHECK(steps().empty());
  }
}

TEST_CASE("only the version that brings etcd's next minor has an intermediate image") {
  ClusterConfiguration cluster;
  for (const std::string version : {"v1.35.4", "v1.36.8", "v1.37.3", "v1.38.0"}) {
    cluster.kubernetes_version = version;
    CHECK(intermediate_etcd_image(cluster) ==
          (version == "v1.37.3" ? "registry.k8s.io/etcd:3.6.11-0" : ""));
  }
}

TEST_CASE("etcd's intermediate image does not get the digest of the final one") {
  ClusterConfiguration cluster;
  cluster.kubernetes_version = std::string("v1.37.3");
  cluster.local_etcd.image_tag = "3.7.0-0@sha256:ab";
  CHECK(intermediate_etcd_image(cluster) == "registry.k8s.io/etcd:3.6.11-0");
  cluster.local_etcd.image_tag = "v3.7.0@sha256:ab";
  CHECK(intermediate_etcd_image(cluster) == "registry.k8s.io/etcd:v3.6.11");
}

TEST_CASE("a file that the cluster cannot follow is refused") {
  Site site(1, 1);
  const auto fault = [&] { return apply_faults(site.file, site.survey, {}).at(0).what; };
  auto& version = site.file.config.cluster.kubernetes_version;
  version = "v1.36.1";
  CHECK(fault() == "the cluster already runs v1.36.8");
  version = "v1.38.0";
  site.file.install_packages = false;
  CHECK_THAT(fault(), Catch::Contains("skips a minor"));
  site.file.install_packages = true;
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

TEST_CASE("a blank machine gets the runtime that the members have") {
  Site site(1, 2);
  auto& machines = site.survey.machines;
  for (auto& each : machines) each.facts->kubelet_socket = "unix:///run/crio/crio.sock";
  auto& blank = *machines[GENERATE(0, 2)].facts;
  blank = {.same_program = true, .kubelet = "v1.36.8"};
  const auto preparation = [&] {
    elect_leader(site.file, site.survey);
    return plan_preparation(site.file, site.survey).actions().at(0).summary;
  };
  CHECK(preparation() == "install cri-o");
  SECTION("unless it has one") {
    blank.cri_sockets = {socket_of_runtime("containerd")};
    CHECK(preparation() == "set up containerd");
  }
  SECTION("unless the file names one") {
    site.file.config.init.node.cri_socket = socket_of_runtime("containerd");
    CHECK(preparation() == "install containerd");
  }
  SECTION("unless they disagree") {
    machines[1].facts->kubelet_socket = "unix:///run/cri-dockerd.sock";
    CHECK(preparation() == "install containerd");
  }
}

TEST_CASE("a reinstalled control plane is blamed, however its workers reach the API") {
  Site site(1, 1);
  site.survey.machines[0].facts = MachineFacts{{"10.0.0.1"}};
  auto& worker = *site.survey.machines[1].facts;
  worker.server = GENERATE("https://10.0.0.1:6443", "https://localhost:6443", "https://[::1]:7443");
  const auto faults = identity_faults(site.survey);
  REQUIRE(faults.size() == 1);
  CHECK(faults[0].name == "c0");
  CHECK_THAT(faults[0].remedy, Catch::Contains("etcd restore") && !Catch::Contains("reset"));
  worker.server = "https://api.example.com:6443";
  CHECK_THAT(identity_faults(site.survey).at(0).remedy, Catch::Contains("etcd restore"));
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
             Catch::StartsWith("bash /s/setup-container.sh cri-o --version v1.37 ") &&
                 Catch::EndsWith(" --ipv6"));
  CHECK(join(setup_command(file, "kubelet", "/s"), " ") ==
        "bash /s/setup-kubetools.sh v1.37.3 --keep-swap");
  CHECK_THAT(init_documents(file, file.machines[0]), Catch::Contains("/crio/crio.sock"));
}

TEST_CASE("labels and taints of others stay") {
  const auto node = Json::parse(R"({"metadata": {"labels": {"theirs": "1"}}, "spec": {"taints": [
    {"key": "theirs", "effect": "NoExecute"},
    {"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"}]}})");
  const MachineSpec open{.control_plane = true, .labels = {{"ours", "1"}}, .taints = Json::array()};
  const auto marked = marked_node(node, open, {});
  const auto record = machine_record(open, marked);
  CHECK(marked["spec"]["taints"] == Json::array({node["spec"]["taints"][0]}));
  CHECK(marked_node(marked, open, record) == marked);
  CHECK(marked_node(marked, {.control_plane = true}, record) == node);
}

TEST_CASE("a worker is sent neither the certificate key nor the tokens of the file") {
  Site site(1, 1);
  site.file.documents["InitConfiguration"] = {{"certificateKey", "s3cr3t"},
                                              {"bootstrapTokens", {{{"token", "s3cr3t"}}}}};
  CHECK_THAT(init_documents(site.file, site.file.machines[0]), Catch::Contains("s3cr3t"));
  CHECK_THAT(init_documents(site.file, site.file.machines[1]), !Catch::Contains("s3cr3t"));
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

TEST_CASE("a reinstalled control plane loses its old member only on the user's word") {
  Site site(3, 0);
  site.survey.machines[1].facts->node.clear();
  const auto faults = apply_faults(site.file, site.survey, {});
  REQUIRE(faults.size() == 1);
  CHECK_THAT(faults[0].remedy, Catch::EndsWith("kcluster apply -f FILE --replace c1"));
  CHECK(apply_faults(site.file, site.survey, {.prune = true}).size() == 1);
  const ApplyChoices word{.replace = {"c1"}};
  site.survey.listed_members = {{"c0"}, {"c1"}, {"c2"}};
  CHECK(apply_faults(site.file, site.survey, word).empty());
  CHECK(site.order(word) == "c1 c0 c1");  // set up, remove, join
  CHECK(site.actions_of("c0", word) ==
        std::vector<std::string>{"remove the old node c1 and its etcd member c1"});
}

TEST_CASE("an unlisted control plane whose member is silent is removed before another joins") {
  Site site(2, 0);
  site.survey.nodes["gone"] = site.survey.nodes["c1"];
  site.survey.nodes.erase("c1");
  site.survey.machines[1].facts->node.clear();
  site.survey.unresponsive_members = {"gone"};
  CHECK(apply_faults(site.file, site.survey, {}).size() == 1);
  CHECK(site.order({.prune = true}) == "c1 gone c1");
  CHECK(site.order({.replace = {"gone"}}) == "c1 gone c1");
}

TEST_CASE("each loss is named with its one command") {
  Site site(3, 1);
  const auto remedy = [&](const std::vector<std::string>& silent, bool has_quorum) {
    return diagnose_loss(site.file, site.survey, silent, has_quorum).value_or(Finding()).remedy;
  };
  CHECK(remedy({}, true).empty());
  CHECK(remedy({"c1"}, true).empty());  // only its etcd is down
  CHECK_THAT(remedy({"gone"}, true), Catch::EndsWith("apply -f FILE --prune"));
  site.survey.machines[1].facts->node.clear();
  CHECK_THAT(remedy({"c1"}, true), Catch::EndsWith("apply -f FILE --replace c1"));
  site.survey.machines[2].facts.reset();
  CHECK_THAT(remedy({"c1", "c2"}, false),
             Catch::EndsWith("--file FILE --from-member --destroyed c2"));
  site.survey.machines[0].facts->node.clear();
  CHECK_THAT(remedy({}, true), Catch::EndsWith("etcd restore --file FILE BACKUP"));
}

TEST_CASE("a restore can be undone only if its machines had a quorum") {
  Site site(3, 0);
  for (auto& machine : site.survey.machines)
    machine.facts->etcd_member = machine.spec.name + "=url";
  site.survey.machines[2].facts->node.clear();
  const auto two = plan_recovery(site.survey, {"c0", "c1", "c2", "old"}, 3);
  CHECK(two.spec.members == "c0=url,c1=url");
  CHECK(two.left_out == std::vector<std::string>{"c2", "old"});
  CHECK(two.undoable);
  site.survey.machines[1].facts->node.clear();
  CHECK_FALSE(plan_recovery(site.survey, {}, 3).undoable);
  CHECK_FALSE(can_continue(two, site.survey));
}

TEST_CASE("three new control planes are restored together, and of two only the first") {
  const auto planned = [](int control_planes) {
    Site site(control_planes, 1);
    for (auto& machine : site.survey.machines) machine.facts->node.clear();
    return plan_recovery(site.survey, {"c0", "old"}, 3);
  };
  const auto three = planned(3);
  CHECK(three.onto_new_machine);
  CHECK(three.machines == std::vector<std::string>{"c0", "c1", "c2"});
  CHECK(member_names(three.spec.members) == three.machines);
  CHECK(three.left_out == std::vector<std::string>{"old"});
  CHECK(planned(2).machines == std::vector<std::string>{"c0"});
}

TEST_CASE("the furthest stage of the newest restore counts, whichever machine has it") {
  Site site(3, 0);
  ClusterRecovery recovery{"/b.tar", "/b.tar", {"2", "sum", "c0=url", "token"}, {"c0"}};
  site.survey.machines[0].facts->recovery = recovery_text(recovery);
  recovery.stage = ClusterRecovery::Stage::build;
  site.survey.machines[1].facts->recovery = recovery_text(recovery);
  recovery.stage = ClusterRecovery::Stage::done;
  recovery.spec.id = "1";
  site.survey.machines[2].facts->recovery = recovery_text(recovery);
  CHECK(last_recovery(site.survey)->stage == ClusterRecovery::Stage::build);
  CHECK_THROWS_WITH(refuse_open_recovery(site.file, site.survey),
                    "the restore of /b.tar was interrupted");
}

TEST_CASE("a backup ends a run that upgrades, sets up a timer, or still owes one") {
  Site site(1, 0);
  site.file.backup.emplace();
  auto& leader = site.survey.machines.front();
  leader.backup_due = true;  // only its schedule has changed
  CHECK(site.actions_of("c0").back() == "schedule backups: daily");
  SECTION("a new timer") { leader.backup_untested = true; }
  SECTION("an earlier run failed") { leader.facts->owes_backup = true; }
  SECTION("an upgrade") { site.file.config.cluster.kubernetes_version = "v1.37.3"; }
  CHECK(site.actions_of("c0").back() == "take a backup");
}

TEST_CASE("the plan calls the removal of a file a removal") {
  Site site(1, 0);
  site.survey.machines.front().due_file_sets["files"] = {{"/a", "/b"}, {}, {"/b"}};
  CHECK(site.actions_of("c0") == std::vector<std::string>{"update /a; remove /b"});
}

TEST_CASE("a rehearsal's journal makes its file that of a copy") {
  Site site(2, 0);
  site.file.backup.emplace();
  site.file.virtual_ip = "10.0.0.100";
  ClusterRecovery recovery{
      .spec = {"20261230T000000Z", std::string(64, 'a'), "c0=https://a:2380", "t"},
      .machines = {"c0"}};
  CHECK_FALSE(is_rehearsal(recovery_text(recovery)));
  recovery.rehearsal = Rehearsal::workloads_started;
  site.survey.machines.front().facts->recovery = recovery_text(recovery);
  adapt_to_rehearsal(last_recovery(site.survey).value().rehearsal, site.file);
  CHECK(site.file.endpoint() == "10.0.0.1:6443");
  CHECK_FALSE(site.file.backup);
  CHECK_FALSE(site.file.holds_workloads);
  CHECK_THAT(open_recovery_fault(site.file, site.survey).value().remedy,
             Catch::EndsWith("--rehearsal --start-workloads"));
}

TEST_CASE("what is broken on a machine is repaired in the order in which it must start") {
  Site site(1, 1);
  auto& facts = *site.survey.machine("w0").facts;
  facts.balanced_servers = {"10.0.0.1:6443"};
  facts.services = {
      {{"kcluster-pod-network.service", "disabled", true},
       {kKubeletUnit, "masked", false},
       {"kcluster-api-balancer.service", "enabled", false, true, false, "/usr/sbin/haproxy"}}};
  facts.services.credentials_fault = "it has expired";
  CHECK(join(site.actions_of("w0"), "; ") ==
        "install haproxy; start the API balancer; unmask the kubelet; renew the kubelet's "
        "certificate; enable the pod network's service");
  CHECK(site.actions_of("c0").empty());
}

TEST_CASE("a kubelet that an unfinished command has stopped is left alone") {
  Site site(1, 0);
  auto& facts = *site.survey.machine("c0").facts;
  facts.services = {{{kKubeletUnit, "enabled", false}}};
  REQUIRE(site.actions_of("c0") == std::vector<std::string>{"start the kubelet"});
  SECTION("an upgrade") { facts.services.is_paused = true; }
  SECTION("a restore") { facts.restore = "20270101T000000Z"; }
  CHECK(site.actions_of("c0").empty());
}

TEST_CASE(
    "a lost kubelet comes back in the version that the node ran, unless nothing is installed") {
  Site site(1, 1);
  site.survey.nodes["w0"]["status"]["nodeInfo"]["kubeletVersion"] = "v1.36.2";
  site.survey.machine("w0").facts->services = {
      {{kKubeletUnit, "", false, false, false, kPackagedKubelet}}};
  CHECK_THAT(site.actions_of("w0"),
             Catch::VectorContains<std::string>("reinstall the kubelet v1.36.2"));
  site.file.install_packages = false;
  CHECK_THAT(apply_faults(site.file, site.survey, {}).at(0).what,
             Catch::Contains("/usr/bin/kubelet is missing"));
}

TEST_CASE("only what keeps the leader from the API is repaired before the survey") {
  Site site(2, 1);
  for (auto& machine : site.survey.machines)
    machine.facts->services = {{{"kcluster-virtual-ip.service", "enabled", false}}};
  CHECK(plan_api_repairs(site.file, site.survey, true).actions().size() == 2);
  site.survey.machine("c1").facts->services = {};
  CHECK(plan_api_repairs(site.file, site.survey, true).stages.empty());
  CHECK(plan_api_repairs(site.file, site.survey, false).actions().size() == 1);
}

TEST_CASE("an offline cluster gets its lost images back before any pod moves") {
  Site site(1, 1);
  const std::string previous = "registry.k8s.io/kube-proxy:v1.35.4",
                    running = "registry.k8s.io/kube-proxy:v1.36.8",
                    old_pause = "registry.k8s.io/pause:3.9";
  site.file.bundle = "site.tar";
  for (const auto& image : {previous, running, old_pause})
    site.file.bundled_images.push_back({image, "amd64", false});
  CHECK(plan_image_reload(site.file, site.survey).lanes.empty());
  auto& worker = site.survey.machine("w0");
  worker.facts->system = "debian-12/amd64";
  worker.lacks_bundled_images = true;
  const auto loaded_by = [](const MachineAction& action) {
    CHECK(action.machine == "w0");
    REQUIRE(action.work.as<LoadBundle>() != nullptr);
    return action.work.as<LoadBundle>()->images;
  };

  SECTION("a rollback needs both versions, since its drains move the newer pods") {
    site.survey.machine("c0").upgrade["upgrade"] = {{"from", "v1.35.4"}, {"to", "v1.36.8"}};
    const auto first = plan_rollback(site.file, site.survey, {}).actions().at(0);
    CHECK(loaded_by(first) == std::vector{previous, running, old_pause});
  }
  SECTION("other commands need only the running version") {
    const auto lanes = plan_image_reload(site.file, site.survey).lanes;
    REQUIRE(lanes.size() == 1);
    CHECK(loaded_by(lanes[0].at(0)) == std::vector{running, old_pause});
  }
}
