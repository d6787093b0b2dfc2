#include <algorithm>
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

/// Answers as the journalctl of Debian 12 does, whose --lines counts from the first line it prints.
struct SystemWithJournal : MemorySystem {
  SystemWithJournal() : MemorySystem(Machine{}) {}
  Outcome ask(const std::vector<std::string>& argv) const override {
    if (argv.front() != "journalctl") return MemorySystem::ask(argv);
    const auto number_after = [&](const std::string& flag, double otherwise) {
      for (const auto& word : argv)
        if (word.starts_with(flag)) return std::stod(word.substr(flag.size()));
      return otherwise;
    };
    const double since = number_after("--since=@", 0), until = number_after("--until=@", 1e12);
    std::vector<std::string> lines;
    for (const auto& [time, line] : journal) {
      const auto seconds = std::chrono::duration<double>(time.time_since_epoch()).count();
      if (since <= seconds && seconds <= until) lines.push_back(line);
    }
    if (std::ranges::count(argv, "--reverse") > 0) std::ranges::reverse(lines);
    lines.resize(std::min(lines.size(), static_cast<std::size_t>(number_after("--lines=", 1e6))));
    return {0, join(lines, "\n"), ""};
  }

  std::multimap<Time, std::string> journal;
};

/// The API server's manifest was corrected a minute ago, under a kubelet that has never reached it.
struct CorrectedManifest {
  CorrectedManifest() {
    seen.now = kExamined;
    seen.kubelet.since = kExamined - Seconds(90);
    seen.manifests = {{"kube-apiserver", "/etc/kubernetes/manifests/kube-apiserver.yaml"}};
    seen.components = {{"kube-apiserver", "connection refused"}};
    add_pod(kExamined - Seconds(300));
    system.journal.emplace(kExamined, R"(E0106 05:37:50.1 err="failed to get node info: node")");
  }
  void add_pod(Time created, bool ready = true) const {
    cri->sandboxes.push_back(
        {.name = "kube-apiserver-node-1",
         .ready = ready,
         .created = std::chrono::nanoseconds(created.time_since_epoch()).count()});
  }
  void kubelet_logs(const std::string& error, Time time = kExamined) {
    system.journal.emplace(
        time, "E0106 05:37:46.8 " + error + " pod=\"kube-system/kube-apiserver-node-1\"");
  }
  void kubelet_floods_its_log(Time time) {
    for (int line = 0; line < 3000; ++line) kubelet_logs("Failed creating a mirror pod", time);
  }
  void kubelet_has_seen_its_node() {
    system.journal = {{kExamined, "E0106 Failed to update lease"}};
  }
  void kubelet_reads_a_new_pod() {
    kubelet_logs("VerifyControllerAttachedVolume started", edited + Millis(300));
  }
  bool is_found() {
    const auto seconds = std::chrono::floor<Seconds>(edited).time_since_epoch().count();
    system.machine.programs["stat"] = {0, std::to_string(seconds) + ".250\n", ""};
    examine_starts({.files = world.files,
                    .system = system,
                    .clock = world.clock,
                    .cri = [this](const std::string&) { return cri; }},
                   seen);
    return seen.manifests[0].is_unapplied;
  }

  ExaminedWorld world;
  SystemWithJournal system;
  Time edited = kExamined - Seconds(60);
  std::shared_ptr<CriWithPods> cri = std::make_shared<CriWithPods>();
  Examination seen;
};

}  // namespace

TEST_CASE_METHOD(CorrectedManifest, "a manifest that the kubelet does not act on is unapplied") {
  kubelet_logs(GENERATE("Failed to get status for pod", "PLEG: Write status",
                        "Error syncing pod: unmounted volumes=[k8s-certs]"));
  CHECK(is_found());
}

TEST_CASE_METHOD(CorrectedManifest, "a pod that was stopped and not replaced is unapplied") {
  kubelet_has_seen_its_node();
  kubelet_reads_a_new_pod();
  SECTION("only its container has stopped") {}
  SECTION("its sandbox has stopped, too") { cri->sandboxes.front().ready = false; }
  SECTION("it had only just started") { add_pod(edited + Seconds(1), false); }
  CHECK(is_found());
}

TEST_CASE_METHOD(CorrectedManifest, "a pod that is down for another reason is not unapplied") {
  SECTION("the kubelet is still restarting it") { kubelet_logs("Error syncing pod: BackOff"); }
  SECTION("the kubelet cannot mount its volume") { kubelet_logs("MountVolume.SetUp failed"); }
  SECTION("its new pod is waiting for an image") { add_pod(kExamined - Seconds(50)); }
  SECTION("the kubelet rejects the manifest") { kubelet_logs("parsing " + seen.manifests[0].path); }
  SECTION("the file was saved unchanged, during a long back-off") { kubelet_has_seen_its_node(); }
  SECTION("the old pod is still stopping") {
    kubelet_has_seen_its_node();
    kubelet_reads_a_new_pod();
    auto& container = seen.told.containers.emplace_back().container;
    container.name = "kube-apiserver";
    container.state = Container::State::running;
  }
  SECTION("the journal cannot be read") { system.journal.clear(); }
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

TEST_CASE_METHOD(CorrectedManifest, "an admission error is found however much was logged since") {
  cri->sandboxes.clear();
  kubelet_logs("Pod admission denied", edited + Millis(300));
  kubelet_floods_its_log(kExamined);
  CHECK_FALSE(is_found());
  CHECK_THAT(seen.manifests[0].kubelet_says, Catch::Contains("Pod admission denied"));
}

TEST_CASE_METHOD(CorrectedManifest, "the kubelet's newest error about a manifest is quoted") {
  kubelet_floods_its_log(kExamined - Seconds(5));
  kubelet_logs("an earlier error in " + seen.manifests[0].path);
  kubelet_logs("the latest error in " + seen.manifests[0].path);
  CHECK_FALSE(is_found());
  CHECK_THAT(seen.manifests[0].kubelet_says, Catch::Contains("the latest error"));
}

}  // namespace kcluster
