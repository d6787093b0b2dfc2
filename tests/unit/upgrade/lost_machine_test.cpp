// A control plane is backed up and lost. A new machine gets what ran, whatever people had edited:
// every difference is the name or the address, or stood in the plan.
#include <algorithm>
#include <catch2/catch.hpp>
#include <cstdlib>
#include <random>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/kubeconfig.h"
#include "kube/pod_command.h"
#include "kube/tokens.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "manifest/static_pod.h"
#include "node/edit_files.h"
#include "node/stored_configuration.h"
#include "phases/backup/take_backup.h"
#include "phases/restore/workflow.h"
#include "tests/support/tampered_files.h"
#include "tests/unit/upgrade/leaves.h"
#include "tests/unit/upgrade/life_operations.h"
#include "tests/unit/upgrade/random_edits.h"
#include "tests/unit/upgrade/simulated_cluster.h"

using namespace kcluster;

namespace {

using Catch::Contains;
using EditLostCluster = std::function<void(SimulatedCluster&)>;

struct Heir {
  std::string name, address;
};
const Heir kSameMachine{"node-1", kEditedAddress}, kOtherMachine{"node-2", "192.168.1.30"};

const SimulatedCluster& unedited_cluster() {
  static const SimulatedCluster cluster;
  return cluster;
}

void make_all_common_edits(SimulatedCluster& cluster) {
  for (const auto& edit : common_edits()) edit.make(cluster.files);
  Client api(cluster.api());
  change_configuration(api, [](Json& root) {
    for (const auto& setting : stale_settings()) setting.put_into(root);
  });
}

class LostCluster {
 public:
  explicit LostCluster(const EditLostCluster& edit) : cluster(&unedited_cluster()) {
    edit(cluster);
    cluster.run("etcd backup",
                [](Runner& runner) { take_backup({.place = kLifeBackup}, {}, runner); });
  }

  /// It has the second address at which one of the edits lets etcd listen.
  std::unique_ptr<SimulatedCluster> blank(const Heir& heir) const {
    auto machine =
        std::make_unique<SimulatedCluster>(cluster, kLifeBackup, heir.name, heir.address);
    machine->system.machine.facts.addresses.push_back({"eth1", "10.7.0.1", 24, true, false});
    return machine;
  }

  SimulatedCluster cluster;
};

SimulatedCluster::Command restore_command(RestoreOptions options) {
  options.backup.file = kLifeBackup;
  options.pki = true;
  options.ignore_preflight_errors = {"all"};
  return [options](Runner& runner) { restore_with_pki(options, runner, [] {}); };
}

Json restore_onto(SimulatedCluster& machine, const RestoreOptions& options = {},
                  const std::shared_ptr<Life>& life = std::make_shared<Life>(~0U)) {
  return machine.run("etcd restore", restore_command(options), life).results.at(0).value;
}

void run_kubelet(const std::string& max_pods, Files& files) {
  files.write("/sys/fs/cgroup/system.slice/kubelet.service/cgroup.procs", "7\n", {0444});
  files.write("/proc/7/cmdline", std::string("/usr/bin/kubelet") + '\0' + "--max-pods=" + max_pods,
              {0444});
}

/// A certificate that the plan names may have another serial number; a flag must be named itself.
bool is_in_plan(const LeafChange& change, const std::string& plan) {
  const auto field = change.name.substr(change.name.rfind('/') + 1);
  if (field == "serial") {
    const auto reissued = plan.find("issued again");
    return reissued != std::string::npos &&
           plan.find(Path(change.path).filename().string(), reissued) != std::string::npos;
  }
  return field.starts_with("--") && plan.find(split(field, ' ').front()) != std::string::npos;
}

/// The order of a certificate's names means nothing, and a list's items go by their values.
Documents comparable(Documents documents, const Heir& heir) {
  for (auto& [path, document] : documents) {
    const auto renamed = replace_text(document.dump(), heir.name, kSameMachine.name);
    document = Json::parse(replace_text(renamed, heir.address, kSameMachine.address));
  }
  return documents;
}

void check_comes_back(const LostCluster& lost, const SimulatedCluster& machine, const Heir& heir,
                      const Json& result) {
  const auto plan = list_in(result, "/changes").dump();
  const auto after = node_documents(machine.files);
  auto unplanned = differences({node_documents(lost.cluster.files), comparable(after, heir)});
  std::erase_if(unplanned, [&](const LeafChange& change) { return is_in_plan(change, plan); });
  INFO("onto " << heir.name << ", with the plan " << plan);
  CHECK_THAT(difference_lines(unplanned), Catch::Equals(""));
  if (heir.address == kEditedAddress) return;
  for (const auto& [path, document] : after)
    for (const auto& [name, value] : leaves_of(document))
      if (value.dump().find(kEditedAddress + std::string(":")) != std::string::npos ||
          value == kEditedAddress)
        CHECK_THAT(path + " " + name, Contains("--service-account-issuer again"));
}

Json node_of(SimulatedCluster& machine, const std::string& name) {
  return Client(machine.api()).get("/api/v1/nodes/" + name).value();
}

}  // namespace

TEST_CASE("an edited control plane comes back on a new machine as it ran") {
  const LostCluster lost(make_all_common_edits);
  for (const auto& heir : {kSameMachine, kOtherMachine}) {
    const auto machine = lost.blank(heir);
    const auto result = restore_onto(*machine);
    check_comes_back(lost, *machine, heir, result);
    CHECK(list_in(result, "/changes").empty() == (heir.name == kSameMachine.name));
  }
}

TEST_CASE("a control plane with any fields edited comes back as it ran", "[faults]") {
  const unsigned rounds = std::getenv("KCLUSTER_TEST_ALL") == nullptr ? 6 : 100;
  RandomEditor editor(chosen_seed());
  unsigned restored = 0;
  for (unsigned round = 0; round < rounds; ++round) {
    editor.log.clear();
    std::optional<LostCluster> lost;
    // Some edits break the way to etcd, and with it the backup.
    if (!attempt([&] { lost.emplace([&](auto& cluster) { editor.edit_node(cluster.files, 8); }); }))
      continue;
    const auto& heir = round % 2 == 0 ? kOtherMachine : kSameMachine;
    const auto machine = lost->blank(heir);
    const auto result = attempt([&] { return restore_onto(*machine); });
    INFO("KCLUSTER_SEED=" << chosen_seed() << ", after these edits:\n" << editor.log << result.why);
    if (!result) continue;
    ++restored;
    check_comes_back(*lost, *machine, heir, *result);
  }
  CHECK(restored >= rounds / 3);
}

// With the sanitizers, one test that tried every change would run into CTest's time limit.
TEMPLATE_TEST_CASE_SIG("a restore onto a new machine that is killed at any change is completed",
                       "[faults]", ((unsigned Part), Part), 0, 1, 2) {
  constexpr unsigned kParts = 3;
  const LostCluster lost(make_all_common_edits);
  const unsigned stride = std::getenv("KCLUSTER_TEST_ALL") == nullptr ? 13 : 1;
  for (unsigned changes = chosen_seed() % stride + Part * stride;; changes += kParts * stride) {
    INFO("killed after " << changes << " changes");
    const auto machine = lost.blank(kOtherMachine);
    try {
      restore_onto(*machine, {}, std::make_shared<Life>(changes));
      break;
    } catch (const Crash&) {
      check_comes_back(lost, *machine, kOtherMachine, restore_onto(*machine));
    }
  }
}

TEST_CASE("a second run keeps what the user has repaired or removed") {
  const LostCluster lost(make_all_common_edits);
  const auto machine = lost.blank(kOtherMachine);
  restore_onto(*machine);
  auto& files = machine->files;
  const auto server = manifest_path("kube-apiserver");
  files.write(server, files.read(server).value() + "# repaired\n", {0600});
  files.write(paths::kubelet_defaults, "KUBELET_EXTRA_ARGS=\n", {0644});
  files.remove(manifest_path("kube-vip"));
  const auto repaired = node_documents(files);
  restore_onto(*machine);
  CHECK_THAT(files.read(server).value(), Catch::EndsWith("# repaired\n"));
  CHECK(node_documents(files) == repaired);
  CHECK_THROWS_WITH(restore_onto(*machine, {.node_name = "third"}),
                    Contains("begun with the node name node-2"));
}

TEST_CASE("preflight judges the machine as the restore will leave it") {
  const LostCluster lost([](SimulatedCluster& cluster) {
    auto& files = cluster.files;
    files.write("/etc/resolv-pods.conf", "nameserver 10.9.9.9\n", {0644});
    files.write(paths::kubelet_config,
                "kind: KubeletConfiguration\nresolvConf: /etc/resolv-pods.conf\n", {0644});
    files.write("/etc/systemd/system/kubelet.service",
                "[Service]\nExecStart=/usr/bin/kubelet --config=/var/lib/kubelet/config.yaml\n",
                {0644});
    edit_pod(files, "kube-apiserver", [](Json& pod) {
      pod["spec"]["containers"][0]["command"].push_back("--oidc-issuer-url=https://node-1:8443");
    });
    files.write("/etc/hosts", "192.168.1.20 node-1\n", {0644});
  });
  const auto machine = lost.blank(kSameMachine);
  machine->system.machine.hosts.clear();
  machine->system.machine.unit_files.clear();
  const auto findings = [&] {
    RestoreOptions options;
    options.backup.file = kLifeBackup;
    options.pki = true;
    machine->system.machine.facts.cpus = 1;  // This ends the run after its checks.
    std::string names;
    try {
      machine->run("etcd restore", [&](Runner& it) { restore_with_pki(options, it, [] {}); });
    } catch (const Error& error) {
      for (const auto& finding : error.findings) names += finding.name + " ";
    }
    return names;
  };
  CHECK_THAT(findings(), Contains("NumCPU") && !Contains("NameServer") && !Contains("Hostname") &&
                             !Contains("Service-kubelet") && !Contains("FileAvailable"));
  machine->files.write(manifest_path("kube-scheduler"),
                       lost.cluster.files.read(manifest_path("kube-scheduler")).value(), {0600});
  CHECK_THAT(findings(), Contains("FileAvailable"));
}

TEST_CASE("a restore onto a new machine deletes the backup's tokens, and no later ones") {
  const LostCluster lost([](SimulatedCluster&) {});
  const auto machine = lost.blank(kOtherMachine);
  const bool keeps = GENERATE(false, true);
  restore_onto(*machine, {.choices = {.keep_tokens = keeps}});
  Client api(machine->api());
  CHECK(list_tokens(api).tokens.size() == (keeps ? 1 : 0));
  api.create_or_keep(token_secret({make_token()}));
  restore_onto(*machine);
  CHECK(list_tokens(api).tokens.size() == (keeps ? 2 : 1));
}

TEST_CASE("a backup names what only other control planes have") {
  const auto mirror_pod = [](Json pod, const std::string& node, const std::string& address) {
    pod = Json::parse(
        replace_text(replace_text(pod.dump(), kEditedAddress, address), kSameMachine.name, node));
    pod["metadata"]["name"] = string_in(pod, "/metadata/name") + "-" + node;
    pod["metadata"]["annotations"]["kubernetes.io/config.mirror"] = node;
    pod["spec"]["nodeName"] = node;
    return pod;
  };
  const LostCluster lost([&](SimulatedCluster& cluster) {
    Client api(cluster.api());
    for (const std::string number : {"1", "2", "3"}) {
      const auto node = "node-" + number, address = "192.168.1.2" + number;
      const Json metadata{{"name", node}, {"labels", {{names::control_plane_label, ""}}}};
      api.create_or_update({{"apiVersion", "v1"}, {"kind", "Node"}, {"metadata", metadata}});
      for (const std::string component : kControlPlanePods) {
        auto pod = mirror_pod(read_pod(cluster.files, component), node, address);
        auto& command = pod["spec"]["containers"][0]["command"];
        if (component == "etcd" && number != "1")
          command.push_back("--initial-cluster-state=existing");
        if (component == "kube-scheduler") command.push_back("--bind-address=" + address);
        if (component == "kube-apiserver" && number == "3")
          command.push_back("--service-node-port-range=80-32767");
        api.create_or_update(pod);
      }
    }
    auto own = read_pod(cluster.files, "kube-scheduler");
    own["metadata"]["name"] = "exporter";
    api.create_or_update(mirror_pod(own, "node-3", "192.168.1.23"));
  });
  const std::string gap =
      "the backup lacks what only node-3 has: kube-apiserver --service-node-port-range, the static "
      "pod kube-system/exporter";
  const auto has_gap = [&](const SimulatedCluster& machine) {
    std::string told;
    for (const auto& warning : machine.warnings) told += warning.text + "\n";
    CHECK_THAT(told, Contains(gap) && !Contains("node-2 has"));
  };
  has_gap(lost.cluster);
  const auto machine = lost.blank(kSameMachine);
  restore_onto(*machine);
  has_gap(*machine);
}

TEST_CASE("a second run can give the cluster another endpoint") {
  const LostCluster lost([](SimulatedCluster&) {});
  const auto machine = lost.blank(kSameMachine);
  restore_onto(*machine, {.endpoint = "192.168.1.77"});
  restore_onto(*machine, {.endpoint = "api.example:443"});
  CHECK(read_kubeconfig(paths::admin_conf, machine->files).server == "https://api.example:443");
  CHECK(read_kubeconfig(paths::scheduler_conf, machine->files).server ==
        "https://192.168.1.20:6443");
  CHECK_THAT(node_documents(machine->files).at("/etc/kubernetes/pki/apiserver.crt").dump(),
             Contains("api.example"));
}

TEST_CASE("a node keeps being without the label that excludes it from load balancers") {
  const LostCluster lost([](SimulatedCluster& cluster) {
    Client(cluster.api()).change("/api/v1/nodes/node-1", [](Json& node) {
      node["metadata"]["labels"].erase(names::exclude_balancers_label);
      node["spec"].erase("taints");
    });
  });
  const auto machine = lost.blank(kSameMachine);
  restore_onto(*machine);
  const auto node = node_of(*machine, "node-1");
  CHECK_FALSE(node.at("metadata").at("labels").contains(names::exclude_balancers_label));
  CHECK(list_in(node, "/spec/taints").empty());
}

TEST_CASE("with an external etcd that lacks the cluster, nothing is restored") {
  const LostCluster lost(
      [](SimulatedCluster& cluster) { cluster.files.remove(manifest_path("etcd")); });
  const auto machine = lost.blank(kSameMachine);
  const auto [identity, fault] = GENERATE(table<std::string, std::string>(
      {{"", "is empty"}, {"another", "has the data of another cluster"}}));
  machine->stored_identity = identity;
  CHECK_THROWS_WITH(restore_onto(*machine),
                    Contains("external etcd at https://127.0.0.1:2379 " + fault));
  CHECK_FALSE(machine->files.look(paths::kubernetes));
  CHECK_FALSE(machine->files.look("/member"));
}

TEST_CASE("a restore fails while a component runs with other flags than its manifest has") {
  const LostCluster lost([](SimulatedCluster&) {});
  const auto machine = lost.blank(kSameMachine);
  auto& process = machine->processes["kube-scheduler"];
  process = pod_command(read_pod(lost.cluster.files, "kube-scheduler"), "kube-scheduler").value();
  process.emplace_back("--profiling=false");
  CHECK_THROWS_WITH(restore_onto(*machine),
                    Contains("kube-scheduler differs from its manifest in --profiling"));
  process.pop_back();
  CHECK(list_in(restore_onto(*machine), "/problems").empty());
}

TEST_CASE("a restore names the flags in which the kubelet differs from the archived one") {
  const LostCluster lost([](SimulatedCluster& cluster) { run_kubelet("200", cluster.files); });
  const auto machine = lost.blank(kSameMachine);
  run_kubelet("110", machine->files);
  CHECK_THAT(list_in(restore_onto(*machine), "/problems").dump(),
             Contains("the kubelet differs from the archived one in --max-pods;"));
  run_kubelet("200", machine->files);
  CHECK(list_in(restore_onto(*machine), "/problems").empty());
}

TEST_CASE("a restore fails if the API server serves another cluster than the backup's") {
  const LostCluster lost([](SimulatedCluster& cluster) { cluster.stored_identity = "another"; });
  CHECK_THROWS_WITH(restore_onto(*lost.blank(kSameMachine)),
                    Contains("the API server does not serve the backup's data"));
}

TEST_CASE("a restore says how a control plane that joins will differ") {
  const LostCluster lost(make_all_common_edits);
  const auto report = lost.blank(kSameMachine)->run("etcd restore", restore_command({}));
  CHECK_THAT(report.results.at(0).words,
             Contains("A control plane that joins will differ from this one in: ") &&
                 Contains("the static pod kube-system/kube-vip"));
}

TEST_CASE("the plan shows that the runtime restarts, and one that fails keeps its own settings") {
  const std::string proxy = "/etc/systemd/system/containerd.service.d/proxy.conf";
  const LostCluster lost([&](SimulatedCluster& cluster) {
    cluster.files.write(proxy, "[Service]\nEnvironment=NO_PROXY=.corp\n", {0644});
    cluster.files.write(paths::kubelet_instance_config,
                        "containerRuntimeEndpoint: unix:///run/containerd/containerd.sock\n",
                        {0644});
  });
  const auto machine = lost.blank(kSameMachine);
  machine->files.write("/run/containerd/containerd.sock", "", {0600});
  const bool breaks = GENERATE(false, true);
  if (breaks) machine->breaks_runtime = proxy;
  CHECK_THAT(list_in(restore_onto(*machine), "/changes").dump(),
             Contains("containerd restarts, to read " + proxy));
  const auto restarts = std::ranges::count_if(machine->system.changes(), [](const auto& each) {
    return each.subject == "containerd" && each.action == UnitAction::restart;
  });
  CHECK(restarts == (breaks ? 2 : 1));
  CHECK(machine->files.look(proxy).has_value() == !breaks);
  CHECK(std::ranges::any_of(machine->warnings, [](const Event& each) {
          return each.text.starts_with("it does not start with the archived registry settings");
        }) == breaks);
}

TEST_CASE("kubeadm's certificates get the new address even if an edit has put them out of use") {
  const LostCluster lost([](SimulatedCluster& cluster) {
    edit_pod(cluster.files, "etcd", [](Json& pod) {
      pod["spec"]["volumes"][0]["hostPath"]["path"] = "/etc/kubernetes/pki/other";
    });
  });
  const auto machine = lost.blank(kOtherMachine);
  check_comes_back(lost, *machine, kOtherMachine, restore_onto(*machine));
}

TEST_CASE("no byte is restored that was put into the backup at any moment of the run") {
  const LostCluster lost([](SimulatedCluster&) {});
  unsigned reads = 0, noticed = 0;
  const auto restore_with_change_after = [&](unsigned count) {
    const auto machine = lost.blank(kSameMachine);
    TamperedFiles tampered(machine->files, {kLifeBackup, "leader-elect", "TAMPERED-BY!", count});
    machine->disk = &tampered;
    const auto result = attempt([&] { return restore_onto(*machine); });
    if (result) reads = tampered.reads;
    if (result.why.ends_with("has changed since it was checked")) ++noticed;
    INFO("KCLUSTER_SEED=" << chosen_seed() << ", after " << count << " reads: " << result.why);
    CHECK_THAT(machine->files.read(manifest_path("kube-scheduler")).value_or(""),
               !Contains("TAMPER"));
  };
  restore_with_change_after(~0U);
  REQUIRE(reads > 0);
  // One moment in each sixteenth of the run.
  constexpr unsigned kParts = 16;
  std::mt19937 random(chosen_seed());
  for (unsigned part = 0, all = reads; part < kParts; ++part)
    restore_with_change_after((part * all + random() % all) / kParts);
  CHECK(noticed > 0);
}
