#include "phases/repair/compare.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "base/text.h"
#include "phases/repair/restart_readers.h"
#include "phases/repair/reversion.h"
#include "tests/unit/observe/examine_world.h"
#include "workflow/healthy_record.h"

namespace kcluster {
namespace {

constexpr const char* kEtcdManifest = "/etc/kubernetes/manifests/etcd.yaml";
constexpr const char* kEtcdText = R"(spec:
  containers:
  - name: etcd
    command:
    - etcd
    - --data-dir=/data
    - --snapshot-count=10000
    volumeMounts:
    - mountPath: /data
      name: etcd-data
  volumes:
  - name: etcd-data
    hostPath:
      path: /var/lib/etcd
)";
constexpr const char* kSchedulerConf = "server: https://a:6443\nuser:\n  client-key-data: b2xk\n";

struct ComparedNode : ExaminedWorld {
  ComparedNode() {
    files.write(kEtcdManifest, kEtcdText, {});
    files.write(paths::scheduler_conf, kSchedulerConf, {});
    files.write(paths::kubelet_config, "maxPods: 110\n", {0644});
    write_healthy_record({clock.now(), tracked_files(files)}, files);
  }

  void edit(const std::string& path, const std::string& from, const std::string& to) {
    files.write(path, replace_text(files.read(path).value_or(""), from, to), {});
  }
  std::vector<Reversion> revert(const std::string& target) {
    return plan_reversions({target}, examine_and_compare(all_ports), files);
  }

  Report report;
  Ports all_ports{files,
                  system,
                  clock,
                  report,
                  ports().http,
                  [this](const std::string&) { return cri; },
                  [](const std::string&) { return std::nullopt; },
                  {},
                  [](const EtcdAccess&) { return std::make_shared<MemoryEtcd>(); }};
};

/// containerd's configuration is reverted under a running kubelet.
struct RuntimeRevert : ComparedNode {
  RuntimeRevert() {
    socket();
    seen.now = kExamined;
    seen.runtime.cgroup_driver = cri->spoken_state.cgroup_driver;
    system.unit("kubelet", UnitAction::start);
  }
  void add_container(Time created) {
    auto& container = cri->all.emplace_back();
    container.name = "etcd";
    container.pod_namespace = "kube-system";
    container.created = std::chrono::nanoseconds(created.time_since_epoch()).count();
  }
  void edit_manifest_after_container() {
    add_container(kExamined - Seconds(300));
    seen.manifests = {{"etcd", kEtcdManifest}};
    seen.manifests[0].modified = kExamined - Seconds(10);
  }
  bool restarts_kubelet() {
    const Reversion reversion{{"/etc/containerd/config.toml", readers::runtime}, ""};
    restart_readers(plan_restarts({reversion}, seen), seen, {}, Seconds(1), {}, all_ports);
    return std::ranges::any_of(system.changes(), [](const SystemChange& each) {
      return each.subject == "kubelet" && each.action == UnitAction::restart;
    });
  }

  Examination seen;
};

}  // namespace

TEST_CASE_METHOD(ComparedNode,
                 "the revert of a typo leaves etcd with the data that it was moved to") {
  files.write("/var/lib/restored/member/snap/db", "data", {});
  edit(kEtcdManifest, "/var/lib/etcd", "/var/lib/restored");
  CHECK(revert(kEtcdManifest).at(0).text == kEtcdText);  // then the move itself is the edit
  edit(kEtcdManifest, "count", "cuont");
  CHECK(revert(kEtcdManifest).at(0).text ==
        replace_text(kEtcdText, "/var/lib/etcd", "/var/lib/restored"));
}

TEST_CASE_METHOD(ComparedNode,
                 "a kubeconfig gets its old settings, and keeps its renewed credentials") {
  edit(paths::scheduler_conf, "b2xk", "bmV3");
  CHECK(revert(paths::scheduler_conf).empty());
  edit(paths::scheduler_conf, "6443", "6553");
  const auto reversions = revert(paths::scheduler_conf);
  CHECK(with_credentials(*reversions.at(0).text, *files.read(paths::scheduler_conf)) ==
        replace_text(kSchedulerConf, "b2xk", "bmV3"));
  CHECK_THAT(reversions_result(reversions).words,
             Catch::Contains("6553") && !Catch::Contains("bmV3"));
}

TEST_CASE_METHOD(ComparedNode, "a file that a flag has begun to name is not taken for a new one") {
  files.write("/srv/kubelet.yaml", "maxPods: 5\n", {});
  files.write(paths::kubelet_defaults, "KUBELET_EXTRA_ARGS=--config=/srv/kubelet.yaml\n", {});
  CHECK(revert("/srv/kubelet.yaml").empty());
  CHECK_FALSE(revert(paths::kubelet_defaults).at(0).text);
}

TEST_CASE_METHOD(ComparedNode, "a file or a line that cannot be reverted is refused") {
  edit(paths::kubelet_config, "110", "x");
  CHECK_THROWS_WITH(revert("/etc/passwd"), "kcluster has no earlier version of /etc/passwd");
  CHECK_THROWS_WITH(revert("/var/lib/kubelet/config.yaml:9"), Catch::Contains("at line 9"));
  CHECK_THROWS_WITH(revert("/var/lib/kubelet/config.yaml:x"), Catch::Contains("invalid line"));
}

TEST_CASE_METHOD(ComparedNode, "an edit that its reader has not run with stays out of the record") {
  edit(paths::kubelet_config, "110", "x");
  Examination seen;
  seen.role = Examination::Role::worker;
  seen.runtime.socket = "unix:///run/containerd/containerd.sock";
  seen.api.server = "https://a:6443";
  const auto edited = files.look(paths::kubelet_config)->modified;
  const auto recorded_if_started_at = [&](Time started) {
    seen.kubelet.since = started;
    seen.now = edited + Seconds(60);
    record_if_healthy(seen, all_ports);
    return read_healthy_record(files)->files.at(paths::kubelet_config).text;
  };
  CHECK(recorded_if_started_at(edited - Seconds(5)) == "maxPods: 110\n");
  CHECK(recorded_if_started_at(edited + Seconds(55)) == "maxPods: 110\n");
  CHECK(recorded_if_started_at(edited + Seconds(5)) == "maxPods: x\n");
}

TEST_CASE_METHOD(RuntimeRevert, "a kubelet that came up during the runtime's revert is restarted") {
  seen.kubelet.active = false;  // systemd has started it since, while the runtime was still broken
  CHECK(restarts_kubelet());
}

TEST_CASE_METHOD(RuntimeRevert, "a kubelet that is replacing a pod is not restarted") {
  edit_manifest_after_container();
  CHECK_FALSE(restarts_kubelet());
}

TEST_CASE_METHOD(RuntimeRevert, "a new cgroup driver restarts even a kubelet replacing a pod") {
  edit_manifest_after_container();
  seen.runtime.cgroup_driver = "cgroupfs";
  CHECK(restarts_kubelet());
}

TEST_CASE_METHOD(RuntimeRevert, "a pod that has crashed before its edit counts as replaced") {
  edit_manifest_after_container();
  seen.told.containers.emplace_back().container = cri->all.front();
  add_container(kExamined);
  CHECK(restarts_kubelet());
}

TEST_CASE_METHOD(ComparedNode, "an edit of the runtime's registry settings can be reverted") {
  const std::string path =
      GENERATE("/etc/containerd/certs.d/r.example/hosts.toml", "/etc/containers/registries.conf",
               "/etc/containers/registries.conf.d/90-kcluster.conf");
  files.write(path, "server = \"https://r.example\"\n", {});
  files.write("/etc/containerd/certs.d/r.example/client.key", "key", {});
  write_healthy_record({clock.now(), tracked_files(files)}, files);
  edit(path, "r.example", "r.exmaple");
  CHECK(revert(path).at(0).text == "server = \"https://r.example\"\n");
  CHECK_THAT(*files.read(paths::healthy_record), !Catch::Contains("client.key"));
}

TEST_CASE_METHOD(ComparedNode, "a record of 0.4.0 opens, and what it did not track is not new") {
  constexpr const char* kHosts = "/etc/containerd/certs.d/r.example/hosts.toml";
  files.write(kHosts, "server = \"https://r.example\"\n", {});
  CHECK_FALSE(revert(kHosts).at(0).text);
  files.write(paths::healthy_record,
              R"({"version": 1, "time": "2026-01-01T00:00:00Z", "objects": [],
    "files": [{"path": "/var/lib/kubelet/config.yaml", "reader": "kubelet", "mode": 420,
               "text": "bWF4UG9kczogOQo="}]})",
              {});
  CHECK(revert(paths::kubelet_config).at(0).text == "maxPods: 9\n");
  CHECK(revert(kHosts).empty());
}

TEST_CASE_METHOD(ComparedNode,
                 "the files of a runtime that the node does not use are not compared") {
  files.write(paths::kubelet_instance_config,
              "containerRuntimeEndpoint: unix:///run/containerd/containerd.sock\n", {});
  files.write("/etc/containers/registries.conf", "# for podman\n", {});
  CHECK(revert("/etc/containers/registries.conf").empty());
}

}  // namespace kcluster
