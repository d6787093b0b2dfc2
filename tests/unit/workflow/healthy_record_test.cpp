#include "workflow/healthy_record.h"

#include <catch2/catch.hpp>

#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

using CommandOutcome = HistoryEntry::State;

constexpr const char* kSchedulerFile = "/etc/kubernetes/manifests/kube-scheduler.yaml";

/// As `init` leaves it.
struct RecordedNode {
  RecordedNode() {
    run("init", [&] {
      files.write(paths::kubelet_conf, "server: https://a:6443\n  client-key-data: c2VjcmV0\n", {});
      files.write(paths::kubelet_config, "maxPods: 110\n", {});
      use_version("v1");
    });
  }

  void use_version(const std::string& tag) {
    for (const std::string name : kKubernetesComponents)
      files.write(Path(paths::manifests) / (name + ".yaml"), "image: " + tag + "\n", {});
  }
  void run(const std::string& command, const std::function<void()>& work,
           CommandOutcome outcome = CommandOutcome::succeeded) {
    HealthyRecordKeeper keeper("kcluster " + command, files, clock);
    keeper.begin();
    work();
    keeper.end(outcome);
  }
  std::string recorded(const std::string& path) const {
    const auto record = read_healthy_record(files);
    return record ? record->files.at(path).text : "no record";
  }

  MemoryFiles files;
  MemoryClock clock{Time(Seconds(1800000000))};
};

}  // namespace

TEST_CASE_METHOD(RecordedNode, "init leaves a record of the node's files, without credentials") {
  CHECK(recorded(kSchedulerFile) == "image: v1\n");
  CHECK_THAT(recorded(paths::kubelet_conf),
             Catch::Contains("https://a:6443") && !Catch::Contains("c2VjcmV0"));
  CHECK(files.look(paths::healthy_record)->mode == 0600);
}

TEST_CASE_METHOD(RecordedNode, "the record follows what a command changes, but no edit by hand") {
  files.write(paths::kubelet_config, "maxPods: x\n", {});
  run("upgrade apply", [&] { use_version("v2"); });
  CHECK(recorded(kSchedulerFile) == "image: v2\n");
  CHECK(recorded(paths::kubelet_config) == "maxPods: 110\n");
}

TEST_CASE_METHOD(RecordedNode, "a single phase vouches for nothing") {
  run("init phase", [&] { files.write(kSchedulerFile, "image: typo\n", {}); });
  CHECK(recorded(kSchedulerFile) == "image: v1\n");
}

TEST_CASE_METHOD(RecordedNode, "a failed command ends the record, unless it has rolled back") {
  run(
      "reconfigure apply", [] {}, CommandOutcome::rolled_back);
  CHECK(recorded(kSchedulerFile) == "image: v1\n");
  run(
      "reconfigure apply", [&] { files.write(kSchedulerFile, "half", {}); },
      CommandOutcome::failed);
  CHECK(recorded(kSchedulerFile) == "no record");
}

TEST_CASE_METHOD(RecordedNode,
                 "an init that finds all files written begins a record only if it resumes") {
  files.remove(paths::healthy_record);
  run("init", [] {});
  CHECK(recorded(kSchedulerFile) == "no record");
  append_history({.command = "kcluster init", .pid = 1, .started = clock.now() - Seconds(9)},
                 files);
  run("init", [] {});
  CHECK(recorded(kSchedulerFile) == "image: v1\n");
}

TEST_CASE_METHOD(RecordedNode, "no record leads back across an upgrade that it has not followed") {
  SECTION("by kubeadm") { use_version("v2"); }
  SECTION("that was killed") {
    append_history({.command = "kcluster upgrade apply", .pid = 1, .started = clock.now()}, files);
  }
  CHECK(recorded(kSchedulerFile) == "no record");
}

}  // namespace kcluster
