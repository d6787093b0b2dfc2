// What a new machine gets of an archived control plane, and what the plan says of it.
#include <catch2/catch.hpp>

#include "base/text.h"
#include "base/yaml.h"
#include "host/memory_clock.h"
#include "kube/kubeconfig.h"
#include "kube/renamed_host.h"
#include "kubernetes/paths.h"
#include "manifest/kubelet_files.h"
#include "manifest/static_pod.h"
#include "node/certs/authority.h"
#include "node/certs/generate.h"
#include "node/certs/kubeconfig.h"
#include "node/edit_files.h"
#include "phases/backup/replacement/plan.h"
#include "phases/backup/restore_gaps.h"
#include "plan/pods/control_plane.h"

namespace kcluster {
namespace {

using Catch::Contains;
using Words = std::vector<std::string>;

constexpr const char* kKubeletPair = "/var/lib/kubelet/pki/kubelet-client-current.pem";
constexpr const char* kKubeadmDropIn = "/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf";
constexpr const char* kKubeletUnitFile = "/usr/lib/systemd/system/kubelet.service";
const NewMachine kSame{"one", "10.1.0.1", {"10.1.0.1"}}, kMoved{"two", "10.1.0.2", {"10.1.0.2"}};

void install_packages(Files& files) {
  files.write("/usr/bin/kubelet", std::string(2U << 20U, '\0'), {0755});
  files.write(kKubeletUnitFile, "[Service]\nExecStart=/usr/bin/kubelet\n", {0644});
  files.write(kKubeadmDropIn,
              "[Service]\nEnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env\nExecStart=\n"
              "ExecStart=/usr/bin/kubelet --config=/var/lib/kubelet/config.yaml "
              "$KUBELET_KUBEADM_ARGS\n",
              {0644});
  files.write(paths::kubelet_defaults, "KUBELET_EXTRA_ARGS=\n", {0644});
  files.write(kHostsFile, "127.0.0.1 localhost\n", {0644});
}

/// The control plane "one" at 10.1.0.1, whose endpoint is the name k8scp, and a blank machine.
class LostNode {
 public:
  LostNode() {
    Config config;
    config.init.node.name = kSame.name;
    config.init.local_api.advertise_address = kSame.address;
    config.cluster.kubernetes_version = "v1.34.3";
    config.cluster.control_plane_endpoint = "k8scp:6443";
    config.cluster.encryption_algorithm = "ECDSA-P256";
    const auto certificates = plan_certificates(config);
    for (const auto& row : certificates.rows) certificate(certificates, row.name, files, now);
    service_account(certificates, files);
    const auto kubeconfigs = plan_kubeconfigs(config);
    for (const auto& row : kubeconfigs.rows) kubeconfig(kubeconfigs, row.name, files, now);
    const auto pods = plan_control_plane(config, {});
    for (const auto& pod :
         {pods.apiserver, pods.controller_manager, pods.scheduler, plan_etcd(config, {}).pod})
      put(manifest_path(pod.name), write_yaml(static_pod(pod)));
    const auto kubelet = read_kubeconfig(paths::kubelet_conf, files);
    put("/var/lib/kubelet/pki/kubelet-client-2027.pem",
        kubelet.certificate + kubelet.key->reveal());
    files.link("kubelet-client-2027.pem", kKubeletPair);
    put(paths::kubelet_conf,
        with_rotated_certificate(*files.read(paths::kubelet_conf), kKubeletPair));
    put(paths::kubelet_config, "kind: KubeletConfiguration\n");
    put(paths::kubelet_flags, "KUBELET_KUBEADM_ARGS=\"\"\n");
    install_packages(files);
    install_packages(machine);
  }

  void put(const Path& path, const std::string& text) { files.write(path, text, {0600}); }

  void add_flag(const std::string& component, const std::string& flag) {
    edit_pod(files, component,
             [&](Json& pod) { pod["spec"]["containers"][0]["command"].push_back(flag); });
  }

  void mount(const std::string& host_path, const std::string& path,
             const char* type = "Directory") {
    edit_pod(files, "kube-apiserver", [&](Json& pod) {
      pod["spec"]["containers"][0]["volumeMounts"].push_back({{"name", path}, {"mountPath", path}});
      pod["spec"]["volumes"].push_back(
          {{"name", path}, {"hostPath", {{"path", host_path}, {"type", type}}}});
    });
  }

  /// Writes it all to `machine`, and returns the plan's sentences.
  std::string restore(const NewMachine& onto) {
    const ArchivedNode archived(observe_backup(files, kubelet_command), files, "");
    const auto plan = plan_replacement(archived, onto, machine, now);
    for (const auto group : {RestoredFile::Group::machine, RestoredFile::Group::node,
                             RestoredFile::Group::static_pods})
      write_restored(plan.files, group, machine);
    return join(plan.changes, "\n") + join(plan.gaps, "\n");
  }

  std::string warnings() const {
    return join(observe_and_try_backup(files, "", now).warnings, "\n");
  }
  std::string restored(const Path& path) const { return machine.read(path).value_or("(missing)"); }
  Certificate restored_certificate(const std::string& name) const {
    return read_certificates(machine, Path(paths::pki) / name).value().front();
  }

  Time now = MemoryClock().now();
  MemoryFiles files, machine;
  Words kubelet_command;
};

const char* const kVipPod = R"(kind: Pod
metadata: {name: vip, namespace: kube-system}
spec:
  containers:
  - {name: vip, image: "10.1.0.1:5000/vip:1", args: [--bind=10.1.0.1]}
)";

}  // namespace

TEST_CASE_METHOD(LostNode, "at the same name and address, the plan has nothing to say") {
  CHECK(warnings().empty());
  CHECK(restore(kSame).empty());
  CHECK(restored("/etc/kubernetes/pki/apiserver.crt") ==
        files.read("/etc/kubernetes/pki/apiserver.crt"));
  CHECK(machine.look(kKubeletPair)->kind == Stat::Kind::link);
  CHECK_FALSE(machine.look(paths::systemd_units));
}

TEST_CASE_METHOD(LostNode, "only certificates that lack the new name or address are issued again") {
  const auto ca = read_certificates(files, "/etc/kubernetes/pki/ca.crt")->front();
  const auto old = read_certificates(files, "/etc/kubernetes/pki/apiserver.crt")->front();
  now += std::chrono::days(100);
  CHECK_THAT(restore(kMoved), Contains("apiserver.crt, etcd/peer.crt, etcd/server.crt, kubelet-"));
  const auto made = restored_certificate("apiserver.crt");
  CHECK(missing_sans(made.sans(), {{"two", "k8scp"}, {"10.1.0.2"}}).empty());
  CHECK(missing_sans(made.sans(), {{"one"}, {"10.1.0.1"}}).size() == 2);
  CHECK(made.not_after() == old.not_after());
  CHECK_FALSE(signature_fault(std::span(&made, 1), ca));
  CHECK(registered_name(machine) == "two");
  CHECK(restored(paths::admin_conf) == files.read(paths::admin_conf));
}

TEST_CASE_METHOD(LostNode, "expired certificates in use are renewed, but not those of users") {
  put("/etc/kubernetes/users/jane.conf", *files.read(paths::admin_conf));
  now += std::chrono::days(400);
  CHECK_THAT(restore(kSame), Contains("because it has expired: admin.conf"));
  for (const char* name :
       {"apiserver.crt", "front-proxy-client.crt", "etcd/healthcheck-client.crt"})
    CHECK_FALSE(period_fault(restored_certificate(name), now));
  for (const char* path : {paths::admin_conf, paths::scheduler_conf, paths::kubelet_conf})
    CHECK_FALSE(period_fault(
        Certificate::parse(read_kubeconfig(path, machine).certificate, path).front(), now));
  CHECK(restored("/etc/kubernetes/users/jane.conf") == files.read(paths::admin_conf));
}

TEST_CASE_METHOD(LostNode,
                 "without the CA's key, another address needs certificates from its owner") {
  restore(kMoved);
  const auto signed_ones = {"/etc/kubernetes/pki/apiserver.crt", kKubeletPair};
  std::map<Path, std::string> texts;
  for (const auto* path : signed_ones) texts[path] = restored(path);
  for (const auto* directory : {paths::kubernetes, paths::kubelet}) machine.remove_tree(directory);
  files.remove("/etc/kubernetes/pki/ca.key");
  CHECK_THAT(warnings(), Contains("needs the name one and the address 10.1.0.1"));
  CHECK_THROWS_WITH(restore(kMoved), Contains("apiserver.crt lacks the new name or address"));
  for (const auto& [path, text] : texts) machine.write(path, text, {0600});
  CHECK_THAT(restore(kMoved), Contains("apiserver.crt stays as it is on this machine"));
  CHECK(registered_name(machine) == "two");
}

TEST_CASE_METHOD(LostNode,
                 "a kubelet's certificate that the archive lacks is issued, behind a link") {
  files.remove_tree(paths::kubelet_pki);
  restore(kSame);
  CHECK(registered_name(machine) == "one");
  CHECK(machine.look(kKubeletPair)->kind == Stat::Kind::link);
  files.remove("/etc/kubernetes/pki/ca.key");
  CHECK_THAT(warnings(),
             Contains("cannot be restored onto a new machine: the archive has neither"));
  const auto signed_by_owner = restored(kKubeletPair);
  for (const auto* directory : {paths::kubernetes, paths::kubelet}) machine.remove_tree(directory);
  machine.write(kKubeletPair, signed_by_owner, {0600});  // as the remedy says
  restore(kSame);
  CHECK(restored(kKubeletPair) == signed_by_owner);
  CHECK(machine.look(kKubeletPair)->kind == Stat::Kind::link);
}

TEST_CASE_METHOD(LostNode, "another cluster's key is never overwritten") {
  machine.write("/etc/kubernetes/pki/sa.key", "another", {});
  CHECK_THROWS_WITH(restore(kSame), Contains("/etc/kubernetes/pki/sa.key already exists"));
}

TEST_CASE_METHOD(LostNode, "files come back through flags, mounts and other files, with owners") {
  put("/srv/admission/main.yaml", "plugins: [{path: /second/limits.yaml}]\n");
  put("/data/limits.yaml", "a: 1\n");
  put("/data/huge.db", std::string(17U << 20U, 'x'));
  put("/srv/audit/audit-2027-01-01.log", "old");
  files.own("/data/limits.yaml", 1000, 1000);
  put("/etc/cron.d/job", "named by nothing");
  mount("/srv/admission", "/first");
  mount("/data", "/second");
  mount("/srv/audit", "/audit");
  mount("/etc", "/host/etc");
  add_flag("kube-apiserver", "--admission-control-config-file=/first/main.yaml");
  add_flag("kube-apiserver", "--audit-log-path=/audit/audit.log");
  add_flag("kube-apiserver", "--tls-sni-cert-key=/first/main.yaml,/second/limits.yaml:a.example");
  CHECK(warnings() ==
        "the backup lacks /data: the container kube-apiserver may write to it, and it holds more "
        "than 16 MiB");
  restore(kSame);
  CHECK(machine.look("/data/limits.yaml").value().uid == 1000);
  CHECK(machine.list("/srv/audit") == Words{});
  CHECK_FALSE(machine.look("/etc/cron.d/job"));
}

TEST_CASE_METHOD(LostNode, "the plan names what a restore creates outside the usual places") {
  put("/home/ubuntu/.ssh/authorized_keys", "ssh-ed25519 …");
  for (const char* name : {"a", "b", "c", "d", "e"}) put(Path("/home/ubuntu/notes") / name, "");
  files.make_dir("/home/ubuntu/empty", 0700);
  put("/home/ubuntu/.profile", "same");
  machine.write("/home/ubuntu/.profile", "same", {0600});
  mount("/home/ubuntu", "/host");
  CHECK(restore(kSame) ==
        "the restore also creates /home/ubuntu/.ssh/authorized_keys, /home/ubuntu/empty/, 5 files "
        "in /home/ubuntu/notes");
}

TEST_CASE_METHOD(LostNode, "a log that is mounted as a file can be mounted again") {
  const std::string type = GENERATE("FileOrCreate", "File", "");
  const Path log = GENERATE("/var/log/by-hand/audit.log", "/srv/by-hand/audit");
  put(log, "old entries");
  files.make_dir(log.parent_path(), 0710);
  mount(log, "/audit", type.c_str());
  add_flag("kube-apiserver", "--audit-log-path=/audit");
  CHECK(warnings().empty());
  restore(kSame);
  CHECK(machine.look(log.parent_path()).value_or(Stat{}).mode == 0710);
  CHECK(machine.read(log) == (type == "FileOrCreate" ? std::nullopt : std::optional("")));
}

TEST_CASE_METHOD(LostNode, "a volume that a pod could not mount after a restore is named") {
  SECTION("a socket of a service on the machine, but not the runtime's") {
    mount("/run/containerd/containerd.sock", "/cri.sock", "Socket");
    CHECK(warnings().empty());
    mount("/run/kms/kms.sock", "/kms.sock", "Socket");
    CHECK_THAT(warnings(), Contains("kube-system/kube-apiserver cannot start until") &&
                               Contains("the socket /run/kms/kms.sock"));
    mount("/run/kms", "/plugin", "DirectoryOrCreate");  // A static pod may create it.
    CHECK(warnings().empty());
  }
  SECTION("a directory where a file is mounted") {
    mount("/var/log/audit.log", "/audit.log", "FileOrCreate");
    machine.make_dir("/var/log/audit.log", 0755);
    CHECK_THAT(restore(kSame), Contains("the file /var/log/audit.log"));
  }
  SECTION("a program that the new machine lacks") {
    mount("/usr/bin/vault", "/vault", "File");
    CHECK(warnings().empty());
    auto known = kSame;
    known.hostname = known.name;
    CHECK_THAT(restore(known), Contains("the file /usr/bin/vault"));
  }
}

TEST_CASE_METHOD(LostNode, "a static pod gets the new address, but its image keeps its name") {
  put(manifest_path("vip"), kVipPod);
  restore(kMoved);
  CHECK_THAT(restored(manifest_path("vip")),
             Contains(R"("10.1.0.1:5000/vip:1", args: [--bind=10.1.0.2])"));
}

TEST_CASE_METHOD(LostNode, "the line that resolves the endpoint follows the machine") {
  put(kHostsFile, "10.1.0.1 one k8scp\n10.9.9.9 printer\n");
  restore(kMoved);
  CHECK(restored(kHostsFile) == "127.0.0.1 localhost\n10.1.0.2 k8scp\n");
}

TEST_CASE_METHOD(LostNode,
                 "a machine that resolves the endpoint differently is left so, and named") {
  put(kHostsFile, "10.1.0.9 k8scp\n");
  machine.write(kHostsFile, "10.7.0.9 k8scp\n", {0644});
  CHECK_THAT(restore(kSame), Contains("endpoint k8scp to 10.7.0.9; the archive has 10.1.0.9"));
  CHECK(restored(kHostsFile) == "10.7.0.9 k8scp\n");
}

TEST_CASE_METHOD(LostNode,
                 "the runtime gets its proxy back, but not how the old machine started it") {
  const std::string runtime = GENERATE("containerd", "crio");
  const auto drop_ins = Path(paths::systemd_units) / (runtime + ".service.d");
  auto onto = kMoved;
  onto.cri_socket = "unix:///run/" + runtime + "/" + runtime + ".sock";
  put(paths::kubelet_instance_config, "containerRuntimeEndpoint: " + onto.cri_socket + "\n");
  put(drop_ins / "proxy.conf", "[Service]\nEnvironmentFile=-/opt/site/proxy.env\n");
  put(drop_ins / "path.conf", "[Service]\nEnvironment=A=1\nExecStart=\nExecStart=/opt/runtime\n");
  put("/opt/site/proxy.env", "HTTPS_PROXY=http://proxy:3128\n");
  restore(onto);
  CHECK(machine.look(drop_ins / "proxy.conf"));
  CHECK(restored("/opt/site/proxy.env") == "HTTPS_PROXY=http://proxy:3128\n");
  CHECK_FALSE(machine.look(drop_ins / "path.conf"));
}

TEST_CASE_METHOD(LostNode, "the plan shows every change to containerd and to the trusted CAs") {
  put(paths::kubelet_instance_config,
      "containerRuntimeEndpoint: unix:///run/containerd/containerd.sock\n");
  put("/etc/containerd/certs.d/docker.io/hosts.toml", "[host.\"https://mirror.example\"]\n");
  put("/usr/local/share/ca-certificates/site.crt", *files.read("/etc/kubernetes/pki/ca.crt"));
  machine.write("/etc/containerd/config.toml", "version = 2\n", {0644});
  auto onto = kSame;
  SECTION("on a blank machine") {
    CHECK_THAT(restore(onto),
               Contains("/etc/containerd/config.toml gets the archived registry settings") &&
                   Contains("the system trusts the archived CAs in /usr/local/share/") &&
                   Contains("containerd restarts, to read "));
    CHECK_THAT(restored("/etc/containerd/config.toml"), Contains("config_path"));
    CHECK_THAT(restore(onto), !Contains("restarts"));
    onto.has_begun = true;  // That run may have been killed before the restart.
    CHECK_THAT(restore(onto), Contains("containerd restarts"));
  }
  SECTION("where the Machines file has the registries") {
    onto.has_managed_registries = true;
    CHECK_THAT(restore(onto), !Contains("config.toml"));
    CHECK(restored("/etc/containerd/config.toml") == "version = 2\n");
  }
}

TEST_CASE_METHOD(LostNode, "a rehearsal gets nothing that leads to the original") {
  put(manifest_path("vip"), kVipPod);
  put(kHostsFile, "10.1.0.100 k8scp\n");
  put(paths::kubelet_conf,
      with_server(*files.read(paths::kubelet_conf), "it", "https://k8scp:6443"));
  add_flag("kube-apiserver", "--etcd-servers=https://10.1.0.1:2379,https://10.1.0.7:2379");
  auto copy = kMoved;
  copy.is_copy = true;
  copy.endpoint = copy.address;
  CHECK_THAT(restore(copy), Contains("kube-system/vip is left out"));
  CHECK_FALSE(machine.look(manifest_path("vip")));
  CHECK_THAT(restored(kHostsFile), !Contains("k8scp"));
  CHECK(read_kubeconfig(paths::kubelet_conf, machine).server == "https://10.1.0.2:6443");
  CHECK(component_flag(machine, "kube-apiserver", "etcd-servers") == "https://10.1.0.2:2379");
}

TEST_CASE_METHOD(LostNode, "further control planes get the edits, and share the issuer of tokens") {
  add_flag("kube-apiserver", "--oidc-issuer-url=https://10.1.0.1:30443");
  add_flag("kube-apiserver", "--api-audiences=https://10.1.0.1:6443");
  add_flag("etcd", "--force-new-cluster");
  put(paths::kubelet_overrides, "maxPods: 7\n");
  put(paths::kubelet_config, "kind: KubeletConfiguration\nmaxPods: 7\nproviderID: aws:///i-1\n");
  auto second = kMoved;
  second.members = {{"one", "https://10.1.0.9:2380"}, {"two", "https://10.1.0.2:2380"}};
  restore(second);
  const auto flag = [&](const char* name) {
    return component_flag(machine, "kube-apiserver", name);
  };
  CHECK(flag("advertise-address") == "10.1.0.2");
  CHECK(flag("oidc-issuer-url") == "https://10.1.0.9:30443");
  CHECK(flag("api-audiences") == "https://10.1.0.9:6443,https://10.1.0.1:6443");
  CHECK(component_flag(machine, "etcd", "initial-cluster") ==
        "one=https://10.1.0.9:2380,two=https://10.1.0.2:2380");
  CHECK_THAT(restored(manifest_path("etcd")), !Contains("force-new-cluster"));
  CHECK(restored(paths::kubelet_config) == "kind: KubeletConfiguration\n");
  CHECK_FALSE(machine.look(paths::super_admin_conf));
}

TEST_CASE_METHOD(
    LostNode, "a kubelet with its own unit gets it back, and kubeadm's drop-in is switched off") {
  files.remove(kKubeadmDropIn);
  put("/etc/systemd/system/kubelet.service",
      "[Service]\nEnvironmentFile=-/etc/kubelet.env\nExecStart=/usr/local/bin/kubelet $ARGS\n");
  put("/etc/kubelet.env", "ARGS=\"--config=/opt/kubelet.yaml\"\n");
  put("/opt/kubelet.yaml", "maxPods: 250\n");
  auto renamed_host = kSame;
  renamed_host.hostname = "rack7";
  restore(renamed_host);
  CHECK_THAT(restored("/etc/systemd/system/kubelet.service"),
             Contains("ExecStart=/usr/bin/kubelet $ARGS"));
  CHECK_THAT(restored("/etc/systemd/system/kubelet.service.d/10-kubeadm.conf"),
             Catch::StartsWith("# Switched off"));
  CHECK(restored("/etc/kubelet.env") ==
        "ARGS=\"--hostname-override=one --config=/opt/kubelet.yaml\"\n");
  CHECK(restored("/opt/kubelet.yaml") == "maxPods: 250\n");
}

TEST_CASE_METHOD(LostNode, "kubespray's flags are used although an older archive lacks its unit") {
  files.remove_tree("/usr/lib");
  put("/etc/kubernetes/kubelet.env",
      "KUBELET_ARGS=\"--config=/etc/kubernetes/kubelet-config.yaml \\\n--v=2\"\n");
  put("/etc/kubernetes/kubelet-config.yaml", "maxPods: 250\n");
  restore(kSame);
  CHECK_THAT(restored(paths::kubelet_flags),
             Contains("\"--config=/etc/kubernetes/kubelet-config.yaml --v=2\""));
}

TEST_CASE_METHOD(LostNode,
                 "the machine's own flags of the kubelet are replaced, and a copy is kept") {
  put(paths::kubelet_defaults, "KUBELET_EXTRA_ARGS=--node-ip=10.1.0.1,fd00::1\n");
  CHECK_THAT(restore(kMoved), Contains("this machine's /etc/default/kubelet is replaced"));
  CHECK(restored(paths::kubelet_defaults) == "KUBELET_EXTRA_ARGS=--node-ip=10.1.0.2\n");
  CHECK(restored(kReplacedFiles + std::string(paths::kubelet_defaults)) == "KUBELET_EXTRA_ARGS=\n");
}

TEST_CASE_METHOD(LostNode, "a flag that only the kubelet's process has is named") {
  kubelet_command = {"/usr/bin/kubelet", "--config=/var/lib/kubelet/config.yaml", "--max-pods=200"};
  CHECK_THAT(restore(kSame), Contains("a value of --max-pods that its files do not have"));
}

TEST_CASE_METHOD(LostNode, "the kubelet follows the new machine's runtime and resolver") {
  put(paths::kubelet_instance_config, "containerRuntimeEndpoint: unix:///var/run/crio/crio.sock\n");
  put(paths::kubelet_config,
      "kind: KubeletConfiguration\nresolvConf: /run/systemd/resolve/resolv.conf\n");
  put("/etc/containers/registries.conf.d/mirror.conf", "[[registry]]\n");
  auto other = kSame;
  other.cri_socket = "unix:///run/containerd/containerd.sock";
  other.has_systemd_resolved = false;
  CHECK_THAT(restore(other), Contains("registry settings are not restored: /etc/containers/"));
  CHECK_THAT(restored(paths::kubelet_instance_config), Contains(other.cri_socket));
  CHECK(restored(paths::kubelet_config) == "kind: KubeletConfiguration\n");
  CHECK_FALSE(machine.look("/etc/containers"));
}

TEST_CASE_METHOD(LostNode,
                 "a missing manifest is generated, a second one is left out, and both are named") {
  files.remove(manifest_path("kube-scheduler"));
  put(manifest_path("etcd") + ".bak", *files.read(manifest_path("etcd")));
  CHECK_THAT(warnings(), Contains("kube-scheduler.yaml was missing") &&
                             Contains("etcd.yaml.bak is not restored"));
  restore(kSame);
  CHECK(machine.list(paths::manifests)->size() == 4);
}

TEST_CASE_METHOD(LostNode, "the API server moves to a port that the user asks for") {
  auto other = kSame;
  other.port = 8443;
  restore(other);
  CHECK_THAT(restored(manifest_path("kube-apiserver")), !Contains("6443"));
  CHECK(read_kubeconfig(paths::scheduler_conf, machine).server == "https://10.1.0.1:8443");
}

TEST_CASE("a record in an archive can name no path outside the root, and no other host line") {
  const auto record = parse_node_record(Json::parse(R"({
      "links": {"/a/../b": "/c", "/d": "../e", "/f": "/g"}, "directories": {"rel": {}, "/h": 7},
      "hosts": {"a\n1.1.1.1 b": "10.0.0.1", "c": "10.0.0.1 d", "e": "10.0.0.2"}, "owners": []})"));
  CHECK(record.links == std::map<Path, Path>{{"/f", "/g"}});
  CHECK(record.directories.size() == 1);
  CHECK(record.hosts == std::map<std::string, std::string>{{"e", "10.0.0.2"}});
}

TEST_CASE_METHOD(LostNode, "a sentence about one file does not hide that another would change") {
  add_flag("etcd", "--listen-client-urls=https://127.0.0.1:2379,https://127.0.0.1:2379");
  const auto changes = Contains("manifests/etcd.yaml would not come back as it is");
  CHECK_THAT(warnings(), changes);
  put(manifest_path("etcd") + ".bak", *files.read(manifest_path("etcd")));
  CHECK_THAT(warnings(), changes && Contains("etcd.yaml.bak is not restored") &&
                             !Contains("etcd.yaml.bak would not come back"));
}

}  // namespace kcluster
