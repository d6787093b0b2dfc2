#include <catch2/catch.hpp>

#include "kubernetes/apparmor.h"
#include "preflight/checks.h"
#include "preflight/run.h"
#include "tests/support/telling_cri.h"
#include "tests/unit/preflight/sound_node.h"

namespace kcluster {
namespace {

using Catch::Contains;

Findings name_server_findings(SoundNode& node) {
  return check_name_server(plan_preflight(node.config, node.seen, node.beginning).checks,
                           node.look());
}

}  // namespace

TEST_CASE("without a runtime, the remedy installs one and no check of it is called ok") {
  SoundNode node;
  node.cri->silence = "no such file";
  node.system.machine.unit_files.erase("containerd");
  const auto checks = run_checks(init_checks(), node.plan(), node.look());
  CHECK_THAT(findings_of(checks).at(0).remedy,
             Contains("`/usr/share/kcluster/setup-container.sh containerd"));
  std::vector<std::string> skipped;
  for (const auto& check : checks)
    if (!check.not_checked.empty()) skipped.push_back(check.name);
  CHECK(skipped ==
        std::vector<std::string>{"ContainerRuntimeVersion", "CgroupDriver", "SandboxImage"});
}

TEST_CASE("a resolver that CoreDNS cannot use stops init") {
  SoundNode node;
  node.write("/etc/resolv.conf", GENERATE("", "# nameserver 10.0.0.1\nsearch example.org\n",
                                          "nameserver 127.0.0.1\nnameserver ::1\n"));
  REQUIRE(name_server_findings(node).size() == 1);
  CHECK(name_server_findings(node)[0].weight == Finding::Weight::error);
  node.config.init.skip_phases = {"addon/coredns"};
  CHECK(name_server_findings(node).at(0).weight == Finding::Weight::warning);
}

TEST_CASE("the resolver that counts is the one that the kubelet will use") {
  SoundNode node;
  node.write("/etc/resolv.conf", "nameserver 127.0.0.53\n");
  node.system.machine.active.insert("systemd-resolved");
  node.write("/run/systemd/resolve/resolv.conf", "# No DNS servers known.\n");
  CHECK_THAT(name_server_findings(node).at(0).remedy, Contains("DNS=192.168.1.20"));
  node.write("/run/systemd/resolve/resolv.conf", "nameserver\tfe80::1%eth0 # the router\r\n");
  CHECK(name_server_findings(node).empty());
  node.config.kubelet["resolvConf"] = "/etc/pods.conf";
  CHECK_THAT(name_server_findings(node).at(0).what, Contains("/etc/pods.conf does not exist"));
}

TEST_CASE("a node without a default route is told which route to add") {
  SoundNode node;
  node.write("/proc/net/route",
             "Iface Destination Gateway Flags RefCnt Use Metric Mask\n"
             "enp1s0 0001A8C0 00000000 1 0 0 0 00FFFFFF 0 0 0\n");
  CHECK_THAT(check_service_route(node.plan(), node.look()).at(0).remedy,
             Contains("`ip route add 10.96.0.0/12 dev enp1s0`"));
}

TEST_CASE("AppArmor's restriction is a warning unless the runtime allows the stacked label") {
  SoundNode node;
  node.write(apparmor::restriction, "0\n");
  CHECK(check_apparmor(node.plan(), node.look()).empty());
  node.write(apparmor::restriction, "1\n");
  CHECK_THAT(check_apparmor(node.plan(), node.look()).at(0).remedy, Contains("sysctl -p"));
  CHECK(apparmor::allows_stacked_label("containerd", "2.4.3-0ubuntu1"));
  CHECK_FALSE(apparmor::allows_stacked_label("containerd", "v2.2.2"));
  CHECK_FALSE(apparmor::allows_stacked_label("cri-o", "1.37.0"));
}

}  // namespace kcluster
