#include <catch2/catch.hpp>

#include "base/text.h"
#include "observe/examine_parts.h"
#include "tests/unit/observe/examine_world.h"

namespace kcluster {
namespace {

struct CriWithPods : SpokenCri {
  std::vector<Sandbox> sandboxes;
  std::vector<Sandbox> pods() const override { return sandboxes; }
};

/// The API server's manifest was corrected a minute ago, under a kubelet that has never reached it.
struct CorrectedManifest {
  CorrectedManifest() {
    seen.now = kExamined;
    seen.kubelet.since = kExamined - Seconds(90);
    seen.manifests = {{"kube-apiserver", "/etc/kubernetes/manifests/kube-apiserver.yaml"}};
    seen.components = {{"kube-apiserver", "connection refused"}};
    add_pod(kExamined - Seconds(300));
  }
  void add_pod(Time created) const {
    cri->sandboxes.push_back(
        {.name = "kube-apiserver-node-1",
         .created = std::chrono::nanoseconds(created.time_since_epoch()).count()});
  }
  void kubelet_logs(const std::string& error) {
    journal.push_back("E0106 05:37:46.805380 " + error + " pod=\"kube-apiserver-node-1\"");
  }
  bool is_found() {
    world.system.machine.programs["journalctl"] = {0, join(journal, "\n"), ""};
    const auto seconds = std::chrono::floor<Seconds>(edited).time_since_epoch().count();
    world.system.machine.programs["stat"] = {0, std::to_string(seconds) + ".250\n", ""};
    examine_starts({.files = world.files,
                    .system = world.system,
                    .clock = world.clock,
                    .cri = [this](const std::string&) { return cri; }},
                   seen);
    return seen.manifests[0].is_unapplied;
  }

  ExaminedWorld world;
  Time edited = kExamined - Seconds(60);
  std::shared_ptr<CriWithPods> cri = std::make_shared<CriWithPods>();
  Examination seen;
  std::vector<std::string> journal{R"(E0106 05:37:50.1 err="failed to get node info: node")"};
};

}  // namespace

TEST_CASE_METHOD(CorrectedManifest, "a manifest that the kubelet does not act on is unapplied") {
  kubelet_logs(GENERATE("Failed to get status for pod", "unmounted volumes=[k8s-certs]"));
  CHECK(is_found());
}

TEST_CASE_METHOD(CorrectedManifest, "a pod that is down for another reason is not unapplied") {
  SECTION("the kubelet is still restarting it") { kubelet_logs("CrashLoopBackOff"); }
  SECTION("the kubelet cannot mount its volume") { kubelet_logs("MountVolume.SetUp failed"); }
  SECTION("its new pod is waiting for an image") { add_pod(kExamined - Seconds(50)); }
  SECTION("the kubelet has reached the API server before") { journal.clear(); }
  SECTION("the kubelet has started since the edit") { seen.kubelet.since = kExamined; }
  SECTION("the edit is too recent to tell") { edited = kExamined - Seconds(10); }
  SECTION("the manifest cannot be read") { seen.manifests[0].fault = "it is not YAML"; }
  SECTION("the kubelet is down") { seen.kubelet.active = false; }
  SECTION("the API server does not need it") { seen.manifests[0].component = "kube-scheduler"; }
  CHECK_FALSE(is_found());
}

TEST_CASE_METHOD(CorrectedManifest, "a manifest whose component responds is not unapplied") {
  seen.components[0].why.clear();
  CHECK_FALSE(is_found());
}

}  // namespace kcluster
