#include "workflow/healthy_record.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "workflow/healthy_record_keeper.h"
#include "workflow/history.h"
#include "workflow/runner.h"

namespace kcluster {
namespace {

constexpr const char* kSchedulerFile = "/etc/kubernetes/manifests/kube-scheduler.yaml";
constexpr const char* kRuntimeFile = "/etc/containerd/config.toml";

/// As `init` leaves it.
struct RecordedNode {
  RecordedNode() {
    run("init", [&](Runner& runner) {
      runner.vouch_for_node();
      auto& own = runner.ports().files;
      own.write(paths::kubelet_conf, "server: https://a:6443\n  client-key-data: c2VjcmV0\n", {});
      own.write(paths::kubelet_config, "maxPods: 110\n", {});
      use_version("v1", own);
    });
  }

  static void use_version(const std::string& tag, Files& disk) {
    for (const std::string name : kKubernetesComponents)
      disk.write(Path(paths::manifests) / (name + ".yaml"), "image: " + tag + "\n", {});
  }
  void run(const std::string& command, const std::function<void(Runner&)>& work) {
    Runner runner({{files, system, clock, report, {}, {}, {}, {}, {}}},
                  {.command = "kcluster " + command, .pid = 2});
    work(runner);
  }
  std::string recorded(const std::string& path) const {
    const auto record = read_healthy_record(files);
    if (!record) return "no record";
    return record->files.contains(path) ? record->files.at(path).text : "not recorded";
  }

  MemoryFiles files;
  MemorySystem system;
  MemoryClock clock{Time(Seconds(1800000000))};
  Report report;
};

}  // namespace

TEST_CASE_METHOD(RecordedNode, "init leaves a record of the node's files, without credentials") {
  CHECK(recorded(kSchedulerFile) == "image: v1\n");
  CHECK_THAT(recorded(paths::kubelet_conf),
             Catch::Contains("https://a:6443") && !Catch::Contains("c2VjcmV0"));
  CHECK(files.look(paths::healthy_record)->mode == 0600);
}

TEST_CASE_METHOD(RecordedNode, "the record follows what any command changes, but no edit by hand") {
  files.write(paths::kubelet_config, "maxPods: x\n", {});
  run("banner", [&](Runner& runner) { use_version("v2", runner.ports().files); });
  CHECK(recorded(kSchedulerFile) == "image: v2\n");
  CHECK(recorded(paths::kubelet_config) == "maxPods: 110\n");
}

TEST_CASE_METHOD(RecordedNode, "only a command that has locked the node answers for its programs") {
  run("etcd backup", [&](Runner& runner) {
    runner.ports().files.write(kRuntimeFile, "own", {});
    files.write(paths::kubelet_config, "maxPods: x\n", {});
  });
  CHECK(recorded(kRuntimeFile) == "own");
  CHECK(recorded(paths::kubelet_config) == "maxPods: 110\n");
  run("upgrade node", [&](Runner& runner) {
    runner.lock_node();
    files.write(kRuntimeFile, "by a package", {});
  });
  CHECK(recorded(kRuntimeFile) == "by a package");
}

TEST_CASE_METHOD(RecordedNode, "a file is followed through its link, and out of the record") {
  files.write("/srv/containerd.toml", "old", {});
  files.link("/srv/containerd.toml", kRuntimeFile);
  run("banner",
      [](Runner& runner) { runner.ports().files.write("/srv/containerd.toml", "new", {}); });
  CHECK(recorded(kRuntimeFile) == "new");
  run("banner", [](Runner& runner) { runner.ports().files.remove_tree("/etc/containerd"); });
  CHECK(recorded(kRuntimeFile) == "not recorded");
}

TEST_CASE_METHOD(RecordedNode, "a single phase vouches for nothing") {
  run("init phase", [](Runner& runner) { runner.ports().files.write(kSchedulerFile, "typo", {}); });
  CHECK(recorded(kSchedulerFile) == "image: v1\n");
}

TEST_CASE_METHOD(RecordedNode, "a failed command ends the record, unless it has rolled back") {
  const bool rolls_back = GENERATE(true, false);
  CHECK_THROWS(run("reconfigure apply", [&](Runner& runner) {
    runner.ports().files.write(kSchedulerFile, "half", {});
    if (rolls_back) use_version("v1", runner.ports().files);
    throw Error("it has failed");
  }));
  CHECK(recorded(kSchedulerFile) == (rolls_back ? "image: v1\n" : "no record"));
}

TEST_CASE_METHOD(RecordedNode,
                 "an init that finds all files written begins a record only if it resumes") {
  const auto init = [](Runner& runner) {
    runner.lock_node();
    runner.record_change();
    runner.vouch_for_node();
  };
  files.remove(paths::healthy_record);
  run("init", init);
  CHECK(recorded(kSchedulerFile) == "no record");
  append_history({.command = "kcluster init", .pid = 1, .started = clock.now() + Seconds(9)},
                 files);
  run("init", init);
  CHECK(recorded(kSchedulerFile) == "image: v1\n");
}

TEST_CASE_METHOD(RecordedNode, "no record leads back across a change that it has not followed") {
  SECTION("an upgrade by kubeadm") { use_version("v2", files); }
  SECTION("a command that was killed") {
    HealthyRecordKeeper(files, clock).write(kRuntimeFile, "half", {});
  }
  CHECK(recorded(kSchedulerFile) == "no record");
}

TEST_CASE_METHOD(RecordedNode, "the agent's keeper takes the record over from its runner's") {
  run("agent", [&](Runner& runner) {
    HealthyRecordKeeper keeper(runner.ports().files, clock);
    keeper.write(kRuntimeFile, "own", {});
    keeper.end(true);
    CHECK(recorded(kRuntimeFile) == "own");
  });
  CHECK(recorded(kRuntimeFile) == "own");
}

TEST_CASE_METHOD(RecordedNode, "the recorded add-ons go once a command writes one of them") {
  write_healthy_record({clock.now(), tracked_files(files), {{"configmap/coredns", "a"}}}, files);
  const auto objects_after = [&](const std::string& name) {
    HealthyRecordKeeper keeper(files, clock);
    keeper.note_api_write("/api/v1/namespaces/kube-system/configmaps/" + name);
    keeper.end(true);
    return read_healthy_record(files)->objects.size();
  };
  CHECK(objects_after("kubeadm-config") == 1);
  CHECK(objects_after("coredns") == 0);
}

}  // namespace kcluster
