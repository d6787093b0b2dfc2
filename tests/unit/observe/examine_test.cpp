#include "observe/examine.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "base/timed_out.h"
#include "base/yaml.h"
#include "cri/runtime_facts.h"
#include "diagnosis/ailments.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "observe/examine_parts.h"
#include "pki/certificate.h"
#include "tests/unit/observe/examine_world.h"

namespace kcluster {
namespace {

const std::string kPki = paths::pki;

struct Signer {
  Key key = Key::make(Algorithm::ecdsa_p256);
  Certificate certificate = Certificate::authority(
      {{"kubernetes", {}}, {}, {}, kExamined - Seconds(60), kExamined + Seconds(9000)}, key);

  void sign(MemoryFiles& files, const std::string& name, Sans sans = {}, int seconds = 9000,
            CertificateSubject subject = {"x", {}}) const {
    const auto own = Key::make(Algorithm::ecdsa_p256);
    const CertificateSpec spec{std::move(subject),
                               std::move(sans),
                               {Usage::client_auth},
                               kExamined - Seconds(60),
                               kExamined + Seconds(seconds)};
    const auto leaf = Certificate::leaf(spec, own, certificate, key);
    files.write(kPki + "/" + name + ".crt", leaf.pem(), {});
    files.write(kPki + "/" + name + ".key", own.pem().reveal(), {0600});
  }
};

std::string pod(const std::string& name, const std::vector<std::string>& flags) {
  std::vector<std::string> command{name};
  command.insert(command.end(), flags.begin(), flags.end());
  return write_yaml({{"apiVersion", "v1"},
                     {"kind", "Pod"},
                     {"spec", {{"containers", {{{"name", name}, {"command", command}}}}}}});
}

std::string manifest(const std::string& name) {
  return std::string(paths::manifests) + "/" + name + ".yaml";
}

const Examination::Certificate* find(const std::vector<Examination::Certificate>& all,
                                     const std::string& ending) {
  for (const auto& each : all)
    if (each.file.ends_with(ending)) return &each;
  return nullptr;
}

}  // namespace

TEST_CASE("an empty machine is examined without an error") {
  ExaminedWorld world;
  const auto seen = examine(world.ports());
  CHECK(seen.role == Examination::Role::none);
  CHECK_FALSE(seen.unseen.empty());
}

TEST_CASE("of certificates authority, key, period and names are compared") {
  ExaminedWorld world;
  const Signer own, other;
  world.files.write(kPki + "/ca.crt", own.certificate.pem(), {});
  world.files.write(manifest("kube-apiserver"),
                    pod("kube-apiserver", {"--advertise-address=10.0.0.1",
                                           "--service-cluster-ip-range=10.96.0.0/12"}),
                    {});
  own.sign(world.files, "apiserver", {{"kubernetes.default.svc"}, {"10.96.0.1"}});
  other.sign(world.files, "apiserver-kubelet-client");
  own.sign(world.files, "front-proxy-client", {}, -30);
  world.files.write(kPki + "/apiserver.key", Key::make(Algorithm::ecdsa_p256).pem().reveal(),
                    {0600});
  world.files.write(kPki + "/etcd/ca.crt", "nothing", {});
  const auto all = examine_certificates(world.files, Examination::Role::control_plane);
  REQUIRE(find(all, "/apiserver.crt"));
  CHECK(find(all, "/apiserver.crt")->signature_fault.empty());
  CHECK_FALSE(find(all, "/apiserver.crt")->key_fault.empty());
  CHECK(find(all, "/apiserver.crt")->missing_names == std::vector<std::string>{"10.0.0.1"});
  CHECK_FALSE(find(all, "kubelet-client.crt")->signature_fault.empty());
  CHECK(*find(all, "front-proxy-client.crt")->ends < Time(kExamined));
  CHECK_FALSE(find(all, "etcd/ca.crt")->fault.empty());
}

TEST_CASE("a kubeconfig that trusts another authority is seen") {
  ExaminedWorld world;
  const Signer own, other;
  world.files.write(kPki + "/ca.crt", own.certificate.pem(), {});
  Kubeconfig config{"kubernetes", "a", "https://10.0.0.1:6443"};
  config.authorities = other.certificate.pem();
  config.token = std::make_shared<const Secret>("t");
  world.files.write(paths::admin_conf, kubeconfig_text(config), {0600});
  const auto all = examine_certificates(world.files, Examination::Role::control_plane);
  REQUIRE(find(all, "admin.conf"));
  CHECK_FALSE(find(all, "admin.conf")->trust_fault.empty());
}

TEST_CASE("a copied kubeconfig, a copied manifest and a renamed host are seen with their remedies") {
  ExaminedWorld world;
  const Signer own;
  world.files.write(kPki + "/ca.crt", own.certificate.pem(), {});
  world.files.write(kPki + "/ca.key", own.key.pem().reveal(), {0600});
  own.sign(world.files, "x", {}, 9000, {"system:node:node-1", {"system:nodes"}});
  Kubeconfig config{"kubernetes", "a", "https://10.0.0.1:6443"};
  config.authorities = own.certificate.pem();
  config.certificate = world.files.read(kPki + "/x.crt").value();
  for (const auto* path : {paths::kubelet_conf, paths::scheduler_conf})
    world.files.write(path, kubeconfig_text(config), {0600});
  for (const std::string name : {"etcd.yaml", "etcd.yaml.backup"})
    world.files.write(std::string(paths::manifests) + "/" + name,
                      "apiVersion: v1\nkind: Pod\nmetadata: {name: etcd}\n", {});
  world.system.machine.facts.hostname = "node-9";
  const auto seen = examine(world.ports());
  CHECK(seen.node == "node-1");
  CHECK(seen.renamed.registered == "node-1");
  REQUIRE(seen.strays.size() == 1);
  CHECK(seen.strays[0].path.ends_with("etcd.yaml.backup"));
  CHECK(find(seen.certificates, "kubelet.conf")->identity_fault.empty());
  const auto* scheduler = find(seen.certificates, "scheduler.conf");
  CHECK_THAT(scheduler->identity_fault, Catch::Contains("system:node:node-1"));
  CHECK_THAT(scheduler->identity_remedy, Catch::Contains("init phase kubeconfig scheduler"));
}

TEST_CASE("manifests: moved away, unreadable, with files that are missing") {
  ExaminedWorld world;
  world.files.write("/root/kube-scheduler.yaml.off", "x", {});
  world.files.write(manifest("kube-controller-manager"), "a: [", {});
  world.files.write(manifest("kube-apiserver"),
                    pod("kube-apiserver",
                        {"--client-ca-file=/etc/kubernetes/pki/ca.crt",
                         "--audit-policy-file=/etc/kubernetes/audit/policy.yaml",
                         "--etcd-servers=https://127.0.0.1:2379", "--advertise-address=10.0.0.1"}),
                    {});
  CHECK(examine_role(world.files) == Examination::Role::control_plane);
  CHECK_FALSE(uses_external_etcd(world.files));
  const auto all = examine_manifests(world.files);
  REQUIRE(all.size() == 4);
  CHECK_FALSE(all[0].there);
  CHECK(all[1].missing_files == std::vector<std::string>{"/etc/kubernetes/pki/ca.crt"});
  CHECK(all[1].address == "10.0.0.1");
  CHECK_FALSE(all[2].fault.empty());
  CHECK(all[3].elsewhere == "/root/kube-scheduler.yaml.off");
}

TEST_CASE("etcd on other machines needs no manifest here") {
  ExaminedWorld world;
  world.files.write(manifest("kube-apiserver"),
                    pod("kube-apiserver", {"--etcd-servers=https://10.0.0.9:2379"}), {});
  CHECK(uses_external_etcd(world.files));
  CHECK(examine_manifests(world.files).size() == 3);
}

TEST_CASE("the pod network's configuration: none, damaged, with a plugin that is not there") {
  ExaminedWorld world;
  const std::string file = "/etc/cni/net.d/10-x.conflist";
  CHECK(examine_cni(world.files).configuration.empty());
  world.files.write("/etc/cni/net.d/.temporary", "x", {});
  CHECK(examine_cni(world.files).configuration.empty());
  world.files.write(file, "{", {});
  CHECK_FALSE(examine_cni(world.files).fault.empty());
  world.files.write("/opt/cni/bin/bridge", "", {0755});
  world.files.write(file, R"({"plugins":[{"type":"bridge"},{"type":"portmap"}]})", {});
  const auto seen = examine_cni(world.files);
  CHECK(seen.fault.empty());
  CHECK(seen.bridges);
  CHECK(seen.missing_plugins == std::vector<std::string>{"portmap"});
}

TEST_CASE("a plugin counts only where the runtime looks, and flannel uses a bridge") {
  ExaminedWorld world;
  world.files.write("/etc/cni/net.d/10-flannel.conflist", R"({"plugins":[{"type":"flannel"}]})",
                    {});
  world.files.write("/opt/cni/bin/flannel", "", {0755});
  const auto debian = parse_settings(R"({"cni": {"binDir": "/usr/lib/cni"}})");
  const auto seen = examine_cni(world.files, debian.cni_plugin_directories);
  CHECK(seen.bridges);
  CHECK(seen.missing_plugins == std::vector<std::string>{"flannel"});
  CHECK(seen.plugins_elsewhere == "/opt/cni/bin");
  const auto newer =
      parse_settings(R"({"cni": {"binDir": "", "binDirs": ["/a", "/opt/cni/bin"]}})");
  CHECK(examine_cni(world.files, newer.cni_plugin_directories).missing_plugins.empty());
}

TEST_CASE("the kubelet's configuration is the file that its flags name") {
  ExaminedWorld world;
  Unseen unseen;
  world.files.write("/etc/default/kubelet", "KUBELET_EXTRA_ARGS=--config=/etc/own.yaml\n", {});
  world.files.write("/etc/own.yaml", "cgroupDriver: systemd\n", {});
  CHECK(examine_kubelet(world.ports(), unseen).cgroup_driver == "systemd");
}

TEST_CASE("the kubelet's configuration: missing, damaged, with swap allowed") {
  ExaminedWorld world;
  Unseen unseen;
  CHECK_FALSE(examine_kubelet(world.ports(), unseen).has_config);
  world.files.write(paths::kubelet_config, "a: [", {});
  CHECK_FALSE(examine_kubelet(world.ports(), unseen).config_fault.empty());
  world.files.write(paths::kubelet_config, "failSwapOn: false\ncgroupDriver: systemd\n", {});
  const auto kubelet = examine_kubelet(world.ports(), unseen);
  CHECK_FALSE(kubelet.fail_swap_on);
  CHECK(kubelet.cgroup_driver == "systemd");
}

TEST_CASE("a token that the API server refuses is seen") {
  ExaminedWorld world;
  Unseen unseen;
  Kubeconfig config{"kubernetes", "a", "https://10.0.0.1:6443"};
  config.authorities = Signer().certificate.pem();
  config.token = std::make_shared<const Secret>("abcdef.0123456789abcdef");
  world.files.write(paths::bootstrap_kubelet_conf, kubeconfig_text(config), {0600});
  world.http->answers["/apis/certificates.k8s.io/v1"] = {401, "", {}};
  const auto kubelet = examine_kubelet(world.ports(), unseen);
  CHECK(kubelet.bootstrap_refused == "https://10.0.0.1:6443 answers 401 Unauthorized");
}

namespace {

Examination::Api ask(ExaminedWorld& world) {
  Kubeconfig config{"kubernetes", "a", "https://10.0.0.1:6443"};
  config.authorities = Signer().certificate.pem();
  config.token = std::make_shared<const Secret>("t");
  world.files.write(paths::admin_conf, kubeconfig_text(config), {0600});
  return examine_api(world.ports(), Examination::Role::control_plane, "node-1").api;
}

}  // namespace

TEST_CASE("the API: failing checks, clock, the node's conditions, pods, webhooks nobody serves") {
  ExaminedWorld world;
  auto& answers = world.http->answers;
  answers["/readyz?verbose"] = {500,
                                "[+]ping ok\n[-]etcd failed: reason withheld\n",
                                {{"date", "Sun, 06 Nov 1994 08:49:37 GMT"}}};
  answers["/api/v1/nodes/node-1"] = {
      200,
      R"({"status":{"conditions":[{"type":"DiskPressure","status":"True"},
          {"type":"Ready","status":"False","message":"network plugin not ready"}]}})",
      {}};
  answers["/api/v1/namespaces/kube-system/pods"] = {
      200,
      R"({"items":[{"metadata":{"name":"coredns-1","namespace":"kube-system",
          "creationTimestamp":"2020-01-01T00:00:00Z","labels":{"k8s-app":"kube-dns"}},
          "status":{"phase":"Running","conditions":[{"type":"Ready","status":"False"}],
          "containerStatuses":[{"state":{"waiting":{"reason":"CrashLoopBackOff"}}}]}}]})",
      {}};
  answers["/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"] = {
      200,
      R"({"items":[{"metadata":{"name":"policy"},"webhooks":[{"failurePolicy":"Fail",
          "clientConfig":{"service":{"namespace":"guard","name":"guard"}}}]}]})",
      {}};
  const auto api = ask(world);
  CHECK(api.server == "https://10.0.0.1:6443");
  CHECK(api.unready == std::vector<std::string>{"etcd"});
  CHECK(*api.ahead > Seconds(1000000));
  CHECK_FALSE(api.node.ready);
  CHECK(api.node.why == "network plugin not ready");
  REQUIRE(api.pods.size() == 1);
  CHECK(api.pods[0].why == "CrashLoopBackOff");
  REQUIRE(api.dead_webhooks.size() == 1);
  CHECK(api.dead_webhooks[0].service == "guard/guard");
}

TEST_CASE("pods on another node that is down are unchecked, not failing") {
  ExaminedWorld world;
  auto& answers = world.http->answers;
  answers["/readyz?verbose"] = {200, "ok", {}};
  answers["/api/v1/namespaces/kube-system/pods"] = {
      200,
      R"({"items":[{"metadata":{"name":"kube-proxy-1","namespace":"kube-system",
          "creationTimestamp":"2020-01-01T00:00:00Z","labels":{"k8s-app":"kube-proxy"}},
          "spec":{"nodeName":"w1"},
          "status":{"phase":"Running","conditions":[{"type":"Ready","status":"False"}]}}]})",
      {}};
  const auto pods_with_node = [&](const std::string& ready) {
    answers["/api/v1/nodes"] = {
        200,
        R"({"items":[{"metadata":{"name":"w1"},"status":{"conditions":[
            {"type":"Ready","status":")" + ready + R"("}]}}]})",
        {}};
    return ask(world).pods;
  };
  CHECK(pods_with_node("Unknown").empty());
  const auto failing = pods_with_node("True");
  REQUIRE(failing.size() == 1);
  CHECK(failing[0].why == "it runs, but is not ready");
}

TEST_CASE("the API: no such node, refused credentials, silence") {
  ExaminedWorld world;
  world.http->answers["/readyz?verbose"] = {200, "ok", {}};
  CHECK_FALSE(ask(world).node.registered);
  world.http->answers["/readyz?verbose"] = {401, "", {}};
  CHECK_FALSE(ask(world).refusal.empty());
  world.http->silence = "timed out";
  const auto api = ask(world);
  CHECK(api.server.empty());
  CHECK(api.silence == "timed out");
}

TEST_CASE("a check of readyz that fails once is asked again before it counts") {
  ExaminedWorld world;
  struct Recovering : ToldHttp {
    mutable int failures = 1;
    Response get(const std::string& path) const override {
      if (path == "/readyz?verbose" && failures-- > 0)
        return {500, "[-]etcd failed: withheld\n", {}};
      return ToldHttp::get(path);
    }
  };
  const auto server = std::make_shared<Recovering>();
  server->answers["/readyz?verbose"] = {200, "ok", {}};
  world.http = server;
  world.patience = Millis(5000);
  CHECK(ask(world).unready.empty());
  server->failures = 1000;
  CHECK(ask(world).unready == std::vector<std::string>{"etcd"});
}

TEST_CASE("a control plane that does not answer in time is late, not silent") {
  ExaminedWorld world;
  struct Busy : ToldHttp {
    Response get(const std::string&) const override { throw TimedOut("timed out"); }
  };
  world.http = std::make_shared<Busy>();
  const auto api = ask(world);
  CHECK(api.silence.empty());
  world.files.write(manifest("kube-scheduler"), pod("kube-scheduler", {}), {});
  const auto seen = examine(world.ports());
  CHECK(std::any_of(seen.late.begin(), seen.late.end(),
                    [](const auto& each) { return each.name == "kube-scheduler"; }));
  REQUIRE(seen.component("kube-scheduler"));
  CHECK(seen.component("kube-scheduler")->well());
}

TEST_CASE("before init or join it is told that the kubelet may exit") {
  ExaminedWorld world;
  world.system.machine.unit_files["kubelet"] = "enabled";
  const auto seen = examine(world.ports());
  REQUIRE_FALSE(seen.unseen.empty());
  CHECK_THAT(seen.unseen.back(), Catch::Contains("it is normal"));
}

// As the kernels of Ubuntu 26.04 log them (cri-o#10036, containerd#14485).
TEST_CASE("only a signal that is denied because of the stacked label is blamed on it") {
  const std::string start =
      R"(audit: type=1400 apparmor="DENIED" operation="signal" class="signal" )";
  const std::vector<std::string> stacked{
      start + R"(profile="crio-default" pid=4076 comm="systemd" requested_mask="send" )"
              R"(denied_mask="send" signal=hup peer="crio-default//&unconfined")",
      start + R"(profile="cri-containerd.apparmor.d" comm="postgres" requested_mask="send" )"
              R"(signal=urg peer="cri-containerd.apparmor.d//&unconfined")"};
  const auto other = start + R"(profile="cri-containerd.apparmor.d" signal=kill peer="runc")";
  ExaminedWorld world;
  world.files.write("/proc/sys/kernel/apparmor_restrict_unprivileged_unconfined", "1\n", {0644});
  world.system.machine.programs
      ["journalctl --output=cat --reverse --lines=2000 --boot --since=-10min "
       "_TRANSPORT=kernel _TRANSPORT=audit"] = {
      0, stacked[1] + "\n" + other + "\n" + stacked[0] + "\n"};
  CHECK(examine(world.ports()).kernel.denied_signals == stacked);
}

}  // namespace kcluster
