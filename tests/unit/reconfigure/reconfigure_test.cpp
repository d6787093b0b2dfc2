#include <catch2/catch.hpp>

#include "base/error.h"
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

TEST_CASE("only whole addresses are replaced") {
  CHECK(replace_address("10.0.0.1:1,10.0.0.10,110.0.0.1,10.0.0.1.nip.io,10.0.0.1", "10.0.0.1",
                        "10.0.0.11") ==
        "10.0.0.11:1,10.0.0.10,110.0.0.1,10.0.0.1.nip.io,10.0.0.11");
  CHECK(replace_address("[fd00::1]:1 fd00::1:2 fd00::1a", "fd00::1", "fd00::2") ==
        "[fd00::2]:1 fd00::1:2 fd00::1a");
}
