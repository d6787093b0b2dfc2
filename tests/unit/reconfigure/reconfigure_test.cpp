#include <catch2/catch.hpp>

#include "base/error.h"
#include "base/yaml.h"
#include "host/memory_files.h"
#include "phases/reconfigure/configure.h"
#include "phases/reconfigure/plan/change.h"
#include "plan/encryption.h"
#include "plan/preflight.h"
#include "plan/reconfigure/settings.h"

using namespace kcluster;

namespace {

constexpr const char* kCluster = "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n";

Json stored() {
  Config config;
  config.cluster.kubernetes_version = "v1.37.3";
  config.cluster.control_plane_endpoint = "api.test:6443";
  config.cluster.networking.pod_subnet = "10.244.0.0/16";
  encrypt_secrets(config.cluster);
  config.kubelet["maxPods"] = 50;
  config.proxy_given = true;
  return settings_of(config);
}

std::string refusal_of(const SettingsRequest& request) {
  try {
    refuse_fixed_settings(stored(), requested_settings(stored(), request, {}, {}),
                          std::vector<std::string>{"10.240.0.5"});
    return "";
  } catch (const Error& error) {
    return render(error);
  }
}

}  // namespace

TEST_CASE("a file keeps the documents it lacks, and what other commands manage") {
  const auto file = std::string(kCluster) + "networking: {podSubnet: 10.244.0.0/16}\n";
  CHECK(requested_settings(stored(), {file, "init.yaml"}, {}, {}) == stored());
}

TEST_CASE("what a running cluster cannot change is refused with what to do instead") {
  const auto [assignment, says] = GENERATE(Catch::Generators::table<std::string, std::string>(
      {{"networking.dnsDomain=a.test", "rewrite rule"},
       {"kubernetesVersion=v1.37.4", "kcluster upgrade apply"},
       {"etcd.local.dataDir=/data", "reconfigure adopt"},
       {"etcd={external: {endpoints: [http://a:2379]}}", "local and external"},
       {"networking.podSubnet=10.245.0.0/16", "nodes keep their parts"},
       {"networking.podSubnet=10.240.0.0/12", "overlaps the node address"},
       {"networking.podSubnet=10.0.0.0/7", "too large"},
       {"networking.podSubnet=10.0.0.0/8", "overlaps the service subnet"},
       {"kubelet.maxPods=many", "a whole number"}}));
  CHECK_THAT(refusal_of({.set = {assignment}}), Catch::Contains(says));
  CHECK_THAT(refusal_of({.unset = {"apiServer.extraArgs.encryption-provider-config"}}),
             Catch::Contains("unreadable"));
}

TEST_CASE("a pod range may grow, and kube-proxy follows it") {
  const SettingsRequest request{.set = {"networking.podSubnet=10.244.0.0/15"}};
  CHECK(refusal_of(request).empty());
  const auto wanted = requested_settings(stored(), request, {}, {});
  CHECK(wanted["kubeProxy"]["clusterCIDR"] == "10.244.0.0/15");
  CHECK(affects_node(stored(), wanted, NodeRole::control_plane));
  CHECK_FALSE(affects_node(stored(), wanted, NodeRole::worker));
}

TEST_CASE("ranges that a cluster has already stop no change, not even their own growth") {
  auto before = stored();
  before["networking"]["podSubnet"] = "10.0.0.0/9";
  before["networking"]["serviceSubnet"] = "10.64.0.0/10";
  const std::string assignment = GENERATE("kubelet.maxPods=9", "networking.podSubnet=10.0.0.0/8");
  CHECK_NOTHROW(refuse_fixed_settings(before,
                                      requested_settings(before, {.set = {assignment}}, {}, {}),
                                      std::vector<std::string>{"10.0.0.5"}));
}

TEST_CASE("only whole addresses are replaced") {
  CHECK(replace_address("10.0.0.1:1,10.0.0.10,110.0.0.1,10.0.0.1.nip.io,10.0.0.1", "10.0.0.1",
                        "10.0.0.11") ==
        "10.0.0.11:1,10.0.0.10,110.0.0.1,10.0.0.1.nip.io,10.0.0.11");
  CHECK(replace_address("[fd00::1]:1 fd00::1:2 fd00::1a", "fd00::1", "fd00::2") ==
        "[fd00::2]:1 fd00::1:2 fd00::1a");
}

TEST_CASE("one setting is copied, whether it is a value, a named item or absent") {
  auto source = stored();
  for (const auto* each : {"scheduler.extraArgs.v=4", "scheduler.extraArgs.profiling=false",
                           "kubelet.evictionHard.memory.available=1Gi"})
    set_setting(source, each);
  unset_setting(source, "kubelet.maxPods");
  const auto changes = setting_changes(stored(), source);
  REQUIRE(changes.size() == 4);
  for (const auto& change : changes) {
    auto target = stored();
    copy_setting(change.key, source, target);
    const auto copied = setting_changes(stored(), target);
    REQUIRE(copied.size() == 1);
    CHECK((copied[0].key == change.key && copied[0].to == change.to));
  }
}

TEST_CASE("a file undoes no change made by hand, but brings what was only stored") {
  auto running = stored();
  set_setting(running, "scheduler.extraArgs.v=4");
  unset_setting(running, "kubelet.maxPods");
  CHECK(setting_changes(settings_in_effect(stored(), running, running), running).empty());
  const auto changes = setting_changes(settings_in_effect(stored(), running, stored()), stored());
  REQUIRE(changes.size() == 1);
  CHECK(changes[0].key == "kubelet.maxPods");
}

TEST_CASE("an unknown flag that was only stored is named with its place") {
  const auto write_server = [](Files& files, const Json& command) {
    const Json container{{"name", "kube-apiserver"}, {"image", "server"}, {"command", command}};
    const Json pod{{"apiVersion", "v1"},
                   {"kind", "Pod"},
                   {"metadata", {{"name", "kube-apiserver"}}},
                   {"spec", {{"containers", Json::array({container})}}}};
    files.write("/etc/kubernetes/manifests/kube-apiserver.yaml", write_yaml(pod), {0600});
  };
  MemoryFiles node, draft;
  write_server(node, Json::array({"kube-apiserver"}));
  write_server(draft, Json::array({"kube-apiserver", "--insecure-port=0"}));
  const RunComponent run = [](const std::string&, const std::vector<std::string>& argv) {
    return std::string(argv.size() > 2 ? "Error: unknown flag: --insecure-port"
                                       : "--secure-port int");
  };
  const auto remedy = [&](const ClusterConfiguration& cluster) {
    try {
      check_draft(draft, node, cluster, run, {});
    } catch (const Error& error) {
      return error.remedy;
    }
    return std::string();
  };
  ClusterConfiguration cluster;
  CHECK(remedy(cluster) == "did you mean secure-port?");
  cluster.api_server.extra_args = {{"insecure-port", "0"}};
  CHECK_THAT(remedy(cluster), Catch::Contains("kubeadm-config") &&
                                  Catch::EndsWith("--unset apiServer.extraArgs.insecure-port"));
}
