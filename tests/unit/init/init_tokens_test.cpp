#include <catch2/catch.hpp>

#include "host/memory_files.h"
#include "tests/unit/init/init_node.h"

namespace kcluster {
namespace {

void require_made(const Prepared& prepared) {
  const auto& tokens = prepared.settled.init.bootstrap_tokens;
  REQUIRE(tokens.size() == 1);
  CHECK(tokens.front().id.size() == 6);
  REQUIRE(tokens.front().secret);
  CHECK(tokens.front().secret->size() == 16);
  CHECK(*tokens.front().ttl == std::chrono::hours(2));
}

}  // namespace

TEST_CASE("a bootstrap token of which only the lifetime is given gets its secret from init") {
  MemoryFiles files;
  InitNode node(files);
  Ports ports = node.ports(files, node.system, std::make_shared<Life>(~0u));
  SECTION("by flag") {
    node.options.flags.config.reset();
    node.options.flags.kubernetes_version = "v1.36.3";
    node.options.flags.pod_network_cidr = "10.244.0.0/16";
    node.options.flags.token_ttl = "2h";
    node.options.flags.cri_socket = "unix:///run/containerd/containerd.sock";
  }
  SECTION("in the file") {
    files.write("/root/cluster.yaml",
                "apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\n"
                "nodeRegistration: {criSocket: 'unix:///run/containerd/containerd.sock'}\n"
                "bootstrapTokens: [{ttl: 2h}]\n---\n"
                "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n"
                "kubernetesVersion: v1.36.3\nnetworking: {podSubnet: 10.244.0.0/16}\n",
                {0644});
  }
  require_made(prepare_init(node.options, Scope::whole, ports));
}

}  // namespace kcluster
