#include "phases/backup/observe/backup.h"

#include <catch2/catch.hpp>

#include "host/memory_files.h"

namespace kcluster {
namespace {

constexpr const char* kServer = R"(apiVersion: v1
kind: Pod
spec:
  containers:
  - image: registry.k8s.io:5000/kube-apiserver:v1.36.3
    command:
    - kube-apiserver
    - --audit-policy-file=/srv/audit/policy.yaml
    - --etcd-servers=https://127.0.0.1:2379
    - --no-such=/srv/none
  volumes:
  - hostPath: {path: /srv/oidc-ca.crt, type: File}
    name: oidc
  - hostPath: {path: /srv/audit, type: DirectoryOrCreate}
    name: audit
)";

}  // namespace

TEST_CASE("a backup follows mounts to the host, and says what it lacks") {
  MemoryFiles files;
  for (const char* path : {"/srv/keys/enc.yaml", "/srv/pki/ca.key", "/srv/log/audit.log"})
    files.write(path, "x", {0600});
  files.make_dir("/etc/kubernetes/manifests/old", 0700);
  files.write("/etc/kubernetes/manifests/kube-apiserver.yaml", R"(
spec:
  containers:
  - name: kube-apiserver
    image: kube-apiserver:v1.36.3@sha256:00
    args: [--encryption-provider-config, /enc/enc.yaml, --audit-log-path=/log/audit.log,
           --audit-policy-file=/enc/gone.yaml]
    volumeMounts:
    - {name: enc, mountPath: /enc}
    - {name: log, mountPath: /log}
    - {name: pki, mountPath: /pki, readOnly: true}
  - {name: sidecar, image: "busybox:1"}
  volumes:
  - {name: enc, hostPath: {path: /srv/keys}}
  - {name: log, hostPath: {path: /srv/log}}
  - {name: pki, hostPath: {path: /srv/pki}}
---
ignored: by the kubelet
)",
              {0600});
  const auto seen = observe_backup(files);
  CHECK(seen.files == std::vector<Path>{"/etc/kubernetes/manifests/kube-apiserver.yaml",
                                        "/srv/keys/enc.yaml", "/srv/pki/ca.key"});
  CHECK(seen.kubernetes_version == "v1.36.3");
  REQUIRE(seen.warnings.size() == 1);
  CHECK_THAT(seen.warnings.front(), Catch::StartsWith("the backup lacks /srv/keys/gone.yaml"));
}

TEST_CASE("a backup takes what the control plane needs, and nothing of kubeadm's old copies") {
  MemoryFiles files;
  for (const char* path :
       {"/etc/kubernetes/pki/ca.key", "/etc/kubernetes/pki/etcd/ca.crt",
        "/etc/kubernetes/admin.conf", "/etc/kubernetes/tmp/kubeadm-backup-etcd/member/snap/db",
        "/srv/audit/policy.yaml", "/srv/audit/unnamed", "/srv/oidc-ca.crt",
        "/var/lib/kubelet/config.yaml"})
    files.write(path, "x", {0600});
  files.write("/etc/kubernetes/manifests/kube-apiserver.yaml", kServer, {0600});
  const auto seen = observe_backup(files);
  CHECK(seen.files == std::vector<Path>{"/etc/kubernetes/admin.conf",
                                        "/etc/kubernetes/manifests/kube-apiserver.yaml",
                                        "/etc/kubernetes/pki/ca.key",
                                        "/etc/kubernetes/pki/etcd/ca.crt", "/srv/audit/policy.yaml",
                                        "/srv/oidc-ca.crt", "/var/lib/kubelet/config.yaml"});
  CHECK(seen.kubernetes_version == "v1.36.3");
  CHECK(seen.images == std::vector<std::string>{"registry.k8s.io:5000/kube-apiserver:v1.36.3"});
  CHECK(seen.warnings.empty());
}

TEST_CASE("a backup leaves out the largest files once all would exceed what a restore takes") {
  struct LargeFiles : MemoryFiles {
    std::optional<Stat> look(const Path& path) const override {
      auto stat = MemoryFiles::look(path);
      if (stat && path.extension() == ".large") stat->size = 10 << 20;
      return stat;
    }
  } files;
  for (int number = 0; number < 50; ++number)
    files.write("/etc/kubernetes/" + std::to_string(number) + ".large", "", {0600});
  CHECK(observe_backup(files).files.size() == 50);
  files.write("/etc/kubernetes/pki/ca.key", "x", {0600});
  const auto seen = observe_backup(files);
  CHECK(seen.files.size() == 50);
  CHECK(seen.files.back() == "/etc/kubernetes/pki/ca.key");
  REQUIRE(seen.warnings.size() == 1);
  CHECK_THAT(seen.warnings.front(), Catch::EndsWith("larger than 500 MiB in all"));
}

TEST_CASE("a KMS plugin and a manifest that cannot be read are warned about") {
  MemoryFiles files;
  files.write("/etc/kubernetes/enc.yaml", "kind: EncryptionConfiguration\nresources:\n- kms: {}\n",
              {0600});
  files.write("/etc/kubernetes/manifests/broken.yaml", "a: [", {0600});
  files.write("/etc/kubernetes/manifests/list.yaml", "- a\n- b\n", {0600});
  const auto seen = observe_backup(files);
  REQUIRE(seen.warnings.size() == 2);
  CHECK_THAT(seen.warnings[0], Catch::Contains("broken.yaml"));
  CHECK_THAT(seen.warnings[1], Catch::Contains("KMS plugin"));
  CHECK(observe_backup(MemoryFiles()).files.empty());
}

}  // namespace kcluster
