#include "phases/reset/table.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "cri/memory_cri.h"
#include "etcd/memory_etcd.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "node/etcd/identity.h"
#include "phases/reset/left_behind.h"
#include "tests/support/mortal_files.h"
#include "workflow/schedule.h"
#include "workflow/steps.h"

namespace kcluster {
namespace {

const std::string kPod = "/var/lib/kubelet/pods/64ab669b-151a-4364-9cc6-4ab453c0407a";
const std::string kVolume = kPod + "/volumes/kubernetes.io~projected/kube-api-access-g6wjv";

const char* const kOurs[] = {
    "/etc/kubernetes/manifests/etcd.yaml", "/etc/kubernetes/manifests/kube-apiserver.yaml",
    "/etc/kubernetes/admin.conf",          "/etc/kubernetes/pki/ca.crt",
    "/etc/kubernetes/pki/ca.key",          "/etc/kubernetes/pki/sa.key",
    "/etc/kubernetes/pki/etcd/ca.crt",     "/var/lib/kubelet/config.yaml",
    "/var/lib/kubelet/pods/x/gone",        "/var/lib/kubelet/cpu_manager_state",
    "/var/lib/etcd/member/snap/db",        "/var/lib/kcluster/init.json",
    "/etc/cni/net.d/10-kcluster.conflist", "/etc/kubernetes/hardening/audit-policy.yaml",
    "/var/lib/kcluster/certs-before/1/pki/ca.key",
    "/etc/systemd/system/kcluster-certs-renew.timer",
    "/etc/systemd/system/kcluster-certs-renew.service",
    "/etc/systemd/system/kcluster-certs-approve-serving.timer",
    "/etc/systemd/system/kcluster-etcd-backup.timer",
    "/etc/systemd/system/kcluster-etcd-backup.service"};
const char* const kForeign[] = {
    "/etc/kubernetes/audit.yaml",   "/etc/kubernetes/manifests/vip.yaml",
    "/etc/kubernetes/pki/oidc.crt", "/var/lib/kubelet/seccomp/a.json",
    "/var/lib/etcd/notes",          "/etc/cni/net.d/05-other.conflist"};

SeenReset seen(const Files& files) {
  SeenReset made;
  made.node_name = "cka-control";
  made.kubelet_socket = "unix:///run/containerd/containerd.sock";
  if (files.look("/etc/kubernetes/manifests/etcd.yaml"))
    made.etcd = SeenEtcdPod{"cka-control", "https://192.168.1.20:2380", "/var/lib/etcd", {}};
  if (auto noted = files.read("/var/lib/kcluster/reset.json"))
    made.hints = parse_reset_hints(*noted);
  return made;
}

/// A control plane with files of others.
struct ResetNode {
  MemoryFiles files;
  MemorySystem system;
  MemoryClock clock;
  std::shared_ptr<MemoryCri> cri = std::make_shared<MemoryCri>();
  Report report;
  bool cleans_network = false;

  ResetNode() {
    for (const auto* path : kOurs) files.write(path, "x", {});
    for (const auto* path : kForeign) files.write(path, "x", {});
    files.make_dir(kVolume, 0755);
    system.machine.unit_files["kubelet"] = "enabled";
    system.machine.active = {"kubelet", "kcluster-certs-renew.timer"};
    system.machine.mounts = {{"/var/lib/kubelet", "ext4", "/dev/sdb"}, {kVolume, "tmpfs", "tmpfs"}};
    Sandbox pod;
    pod.id = "p1";
    pod.labels["io.kubernetes.pod.uid"] = "u";
    cri->runtime.pods = {pod};
  }

  Ports ports(Files& through) {
    return {through,
            system,
            clock,
            report,
            [](const Endpoint&) -> std::shared_ptr<Http> { throw Silence("no server"); },
            [this](const std::string&) { return cri; },
            [](const std::string& name) {
              return name == "HOME" ? std::optional<std::string>("/root") : std::nullopt;
            },
            {},
            [](const EtcdAccess&) { return std::make_shared<MemoryEtcd>(); }};
  }

  void reset(Files& through) {
    auto plan = plan_reset({}, seen(through), {});
    plan.left.clean_network = cleans_network;
    auto all = ports(through);
    run_steps(due_steps<ResetPlan>(reset_table(), plan, all, {}), {}, {});
  }
  void reset() { reset(files); }

  bool clean() const {
    for (const auto* path : kOurs)
      if (files.look(path)) return false;
    for (const auto* path : kForeign)
      if (!files.look(path)) return false;
    return !files.look("/var/lib/kcluster") && !files.look(kPod) && cri->pods().empty() &&
           !system.active("kubelet") && !system.active("kcluster-certs-renew.timer");
  }
  std::string told() const { return report.results.empty() ? "" : report.results.back().words; }
};

std::vector<std::string> errors_of(const Error& error) {
  std::vector<std::string> all;
  for (const auto& finding : error.findings)
    if (finding.weight == Finding::Weight::error) all.push_back(finding.what);
  return all;
}

}  // namespace

TEST_CASE("a reset forgets etcd's identity, which the node's next cluster would not match") {
  ResetNode n;
  for (const auto& note : {etcd_notes::upgrade, etcd_notes::encryption, etcd_notes::restarts})
    n.files.write(note, "{}", {});
  n.reset();
  CHECK(n.clean());
}

TEST_CASE("a reset takes away what is ours and tells what it left") {
  ResetNode n;
  n.system.machine.programs["iptables-save"] = {0, "*nat\n:KUBE-SVC - [0:0]\n-A KUBE-SVC\n", ""};
  n.files.write("/proc/net/dev", " face |bytes\n  lo: 0\ncni0: 1\n cali12: 2\n", {});
  n.files.write("/root/.kube/config", "x", {});
  n.reset();
  CHECK(n.clean());
  for (const char* word : {"rm -r /etc/kubernetes/audit.yaml", "rm -r /etc/kubernetes/pki/oidc.crt",
                           "2 rules and chains of iptables", "ip link delete cni0",
                           "ip link delete cali12", "rm /root/.kube/config"})
    CHECK_THAT(n.told(), Catch::Contains(word));
  CHECK_THAT(n.told(),
             !Catch::Contains("delete lo") && !Catch::Contains("rm -r /etc/kubernetes/pki\n"));
}

TEST_CASE("a reset lists Calico's ipsets and the passwords of registries, and nobody else's") {
  ResetNode n;
  n.system.machine.ipsets = {"cali40all-ipam-pools", "fail2ban-sshd"};
  n.files.write("/etc/crio/kcluster-auth.json", R"({"auths": {"r.test": {"auth": "c2VjcmV0"}}})", {});
  n.files.write("/etc/containerd/config.toml", "# BEGIN logins written by kcluster apply\n", {});
  n.reset();
  for (const char* word : {"ipset destroy cali40all-ipam-pools", "kcluster reset --clean-passwords",
                           "the passwords of registries in /etc/crio/kcluster-auth.json",
                           "the passwords of registries in /etc/containerd/config.toml"})
    CHECK_THAT(n.told(), Catch::Contains(word));
  CHECK_THAT(n.told(), !Catch::Contains("fail2ban") && !Catch::Contains("c2VjcmV0"));
}

TEST_CASE("Calico's cgroup mount is unmounted before its directory goes, also in the remedy") {
  ResetNode n;
  n.files.make_dir("/run/calico/cgroup", 0755);
  n.system.machine.ipsets = {"cali40all-ipam-pools", "fail2ban-sshd", "kube-router-local-pods"};
  for (int layer = 0; layer < 2; ++layer)
    n.system.machine.mounts.push_back({"/run/calico/cgroup", "cgroup2", "none"});
  n.reset();
  CHECK_THAT(n.told(), Catch::Contains(" umount /run/calico/cgroup && umount /run/calico/cgroup && "
                                       "rm -r /run/calico\n"));
  n.cleans_network = true;
  n.reset();
  CHECK_FALSE(n.files.look("/run/calico"));
  CHECK(mounts_in("/run", n.system.mounts()).empty());
  CHECK(n.system.ipsets() == std::vector<std::string>{"fail2ban-sshd"});
}

TEST_CASE("the user's file system below a leftover stays, and no remedy deletes across it") {
  const auto [listed, point] = GENERATE(table<std::string, std::string>(
      {{"/var/log/calico", "/var/log/calico"},
       {"/var/lib/calico", "/var/lib/calico/disk"},
       {"/var/lib/kubelet/seccomp", "/var/lib/kubelet/seccomp/shared"}}));
  ResetNode n;
  n.cleans_network = true;
  n.files.write(point + "/data", "keep", {});
  n.system.machine.mounts.push_back({point, "ext4", "/dev/sdc"});
  std::vector<std::string> remedies;
  try {
    n.reset();
  } catch (const Error& error) {
    for (const auto& finding : error.findings) remedies.push_back(finding.remedy);
  }
  CHECK_THAT(remedies, Catch::VectorContains("umount " + point + " && rm -r " + listed));
  CHECK_THAT(remedies, !Catch::VectorContains("rm -r " + listed));
  CHECK(n.files.read(point + "/data") == "keep");
  CHECK(mounts_in(point, n.system.mounts()).size() == 1);
}

TEST_CASE("the holder of a virtual IP hands it over before a reset stops anything") {
  ResetNode n;
  n.files.write("/var/lib/kcluster/virtual-ip.json",
                R"({"address": "192.168.1.20", "peers": {"192.168.1.23": ""}})", {});
  n.reset();
  CHECK(n.system.changes().front().subject == "kcluster-virtual-ip");
  CHECK(n.system.changes().front().action == UnitAction::restart);
  CHECK(n.clean());
}

TEST_CASE("a second reset changes nothing") {
  ResetNode n;
  n.reset();
  const auto files = n.files.list("/etc/kubernetes");
  n.reset();
  CHECK(n.clean());
  CHECK(n.files.list("/etc/kubernetes") == files);
}

TEST_CASE("a foreign mount is kept with its content, listed, and ends in an error") {
  ResetNode n;
  n.files.write("/var/lib/kubelet/pods/x/foreign/file", "keep", {});
  n.system.machine.mounts.push_back({"/var/lib/kubelet/pods/x/foreign", "tmpfs", "tmpfs"});
  try {
    n.reset();
    FAIL("no error");
  } catch (const Error& error) {
    CHECK(error.exit == Exit::failed);
    CHECK(errors_of(error) ==
          std::vector<std::string>{"tmpfs mounted at /var/lib/kubelet/pods/x/foreign"});
  }
  CHECK(n.files.read("/var/lib/kubelet/pods/x/foreign/file") == "keep");
  CHECK(n.clean());
}

TEST_CASE("a busy volume is kept with its content, and the reset after it finishes") {
  ResetNode n;
  n.files.write(kVolume + "/token", "x", {});
  n.system.machine.busy_mounts = {kVolume};
  CHECK_THROWS_AS(n.reset(), Error);
  CHECK(n.files.look(kVolume + "/token"));
  n.system.machine.busy_mounts.clear();
  n.reset();
  CHECK(n.clean());
}

TEST_CASE("a pod that no kubelet made is left and named, one that stays is an error") {
  ResetNode n;
  Sandbox foreign;
  foreign.id = "f1";
  foreign.name = "mine";
  n.cri->runtime.pods.push_back(foreign);
  n.reset();
  CHECK_THAT(n.told(), Catch::Contains("crictl rmp -f f1"));
  CHECK(n.cri->pods().size() == 1);
}

TEST_CASE("containers are stopped with a short grace before their pods are removed") {
  ResetNode n;
  Container running{"c1", "kube-apiserver", "p1", "", ""},
      ended{"c0", "kube-apiserver", "p1", "", ""};
  running.state = Container::State::running;
  ended.state = Container::State::exited;
  n.cri->runtime.containers = {running, ended};
  n.reset();
  const auto changes = n.cri->changes();
  REQUIRE(changes.size() == 2);
  CHECK(changes[0].kind == CriChange::Kind::stop);
  CHECK(changes[0].subject == "c1");
  CHECK(changes[0].grace_seconds <= 5);
  CHECK(changes[1].kind == CriChange::Kind::remove_pod);
}

TEST_CASE("a reset cut at any change and run again ends as one that was not") {
  for (unsigned last = 1;; ++last) {
    ResetNode n;
    MortalFiles mortal(n.files, last);
    bool cut = false;
    try {
      n.reset(mortal);
    } catch (const Crash&) {
      cut = true;
    }
    if (!cut) {
      CHECK(last > std::size(kOurs));
      return;
    }
    INFO("cut at change " << last);
    n.reset();
    CHECK(n.clean());
  }
}

}  // namespace kcluster
