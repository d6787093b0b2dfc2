#include "phases/init/unused_parts.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "host/memory_files.h"
#include "phases/init/table.h"
#include "plan/settle.h"
#include "tests/unit/init/init_node.h"
#include "workflow/steps.h"

namespace kcluster {
namespace {

Seen bare_node() {
  Seen seen;
  seen.hostname = "node-1";
  return seen;
}

Config settled_for(const char* phase, const Seen& seen, const char* version = "") {
  Config wanted;
  wanted.init.local_api.advertise_address = "192.168.1.20";
  wanted.cluster.kubernetes_version = version;
  fill_unused(wanted, phase, seen);
  return settle(wanted, seen);
}

}  // namespace

TEST_CASE("phases that only write files need no container runtime, and may find two") {
  auto seen = bare_node();
  for (int sockets = 0; sockets < 3; sockets += 2) {
    if (sockets) seen.cri_sockets = {"unix:///a", "unix:///b"};
    for (const char* phase : {"certs", "certs/ca", "kubeconfig/admin"})
      CHECK_NOTHROW(settled_for(phase, seen));
    CHECK_NOTHROW(settled_for("control-plane/apiserver", seen, "v1.36.3"));
    CHECK_THROWS_AS(settled_for("kubelet-start", seen, "v1.36.3"), Error);
    CHECK_THROWS_AS(settled_for("", seen, "v1.36.3"), Error);
  }
}

TEST_CASE("phases whose result names the version want one") {
  CHECK_THROWS_AS(settled_for("control-plane", bare_node()), Error);
  CHECK_THROWS_AS(settled_for("etcd/local", bare_node()), Error);
}

TEST_CASE("what is there or given is not replaced") {
  auto seen = bare_node();
  seen.cri_sockets = {"unix:///run/crio/crio.sock"};
  seen.kubelet_version = "v1.35.4";
  const auto settled = settled_for("certs", seen);
  CHECK(settled.init.node.cri_socket == "unix:///run/crio/crio.sock");
  CHECK(settled.cluster.kubernetes_version == "v1.35.4");
}

TEST_CASE("certificates are made on a machine without kubelet, runtime and default route") {
  MemoryFiles files;
  InitNode node(files);
  files.write("/proc/net/route", "Iface Destination Gateway Flags RefCnt Use Metric Mask\n",
              {0644});
  files.write("/root/cluster.yaml",
              "apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\n"
              "localAPIEndpoint: {advertiseAddress: 192.168.1.20}\n---\n"
              "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n"
              "encryptionAlgorithm: ECDSA-P256\n",
              {0644});
  node.options.flags.upload_certs = false;
  node.options.pod_network = {"none"};
  node.system.machine.programs.clear();
  Ports ports = node.ports(files, node.system, std::make_shared<Life>(~0u));
  const Prepared prepared = prepare_init(node.options, Scope::part, ports, "certs");
  for (const auto& step : due_steps(init_table(), prepared.plan, ports, {"certs"})) step.run();
  CHECK(files.look("/etc/kubernetes/pki/apiserver.crt"));
  CHECK_THROWS_AS(prepare_init(node.options, Scope::whole, ports), Error);
}

}  // namespace kcluster
