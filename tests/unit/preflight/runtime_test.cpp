#include <catch2/catch.hpp>

#include "preflight/checks.h"
#include "tests/support/telling_cri.h"
#include "tests/unit/preflight/sound_node.h"

namespace kcluster {
namespace {

constexpr const char* kConfig = "/etc/containerd/config.toml";
constexpr const char* kPause = "registry.k8s.io/pause:3.10.2";

std::string remedy(SoundNode& node, Findings (*check)(const CheckPlan&, const ReadPorts&)) {
  const auto findings = check(node.plan(), node.look());
  REQUIRE(findings.size() == 1);
  return findings[0].remedy;
}

std::string edited(const char* configuration) {
  MemoryFiles files;
  if (*configuration) files.write(kConfig, configuration, {0644});
  return set_sandbox_image("containerd", kPause, files);
}

}  // namespace

TEST_CASE("a runtime that hangs is restarted, one that is down started, a masked one unmasked") {
  SoundNode node;
  node.cri->silence = "connection refused";
  CHECK_THAT(remedy(node, check_runtime), Catch::Contains("systemctl enable --now containerd"));
  node.system.machine.unit_files["containerd"] = "masked";
  CHECK_THAT(remedy(node, check_runtime), Catch::Contains("systemctl unmask containerd"));
  node.cri->silence = "the container runtime at x does not respond within 10 s";
  node.cri->hangs = true;
  CHECK_THAT(remedy(node, check_runtime), Catch::Contains("systemctl restart containerd"));
}

TEST_CASE("a runtime that does not report its cgroup driver is compared by its configuration") {
  struct Row {
    const char *configured, *says;
  } rows[] = {
      {"", "does not report its cgroup driver; the kubelet is configured for systemd"},
      {"cgroupfs", "is configured for the cgroup driver cgroupfs, the kubelet for systemd"}};
  for (const auto& row : rows) {
    SoundNode node;
    node.cri = std::make_shared<TellingCri>(RuntimeSettings{"", row.configured});
    node.cri->spoken_state.cgroup_driver = "";
    const auto findings = check_cgroup_driver(node.plan(), node.look());
    REQUIRE(findings.size() == 1);
    CHECK_THAT(findings[0].what, Catch::Contains(row.says));
    CHECK_THAT(findings[0].remedy, Catch::Contains("SystemdCgroup"));
  }
}

TEST_CASE("a kubelet whose pods the runtime would refuse is an error") {
  SoundNode node;
  node.cri = std::make_shared<TellingCri>(RuntimeSettings{"", "systemd"});
  node.cri->spoken_state.cgroup_driver = "";
  node.config.kubelet["cgroupDriver"] = "cgroupfs";
  const auto findings = check_cgroup_driver(node.plan(), node.look());
  REQUIRE(findings.size() == 1);
  CHECK((findings[0].weight == Finding::Weight::error));
}

TEST_CASE("a disk is to be mounted where the whole of the runtime's store lies") {
  struct Row {
    const char *told, *store;
  } rows[] = {{"/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs", "/var/lib/containerd"},
              {"/var/lib/containers/storage/overlay-images", "/var/lib/containers/storage"},
              {"/data/containerd/io.containerd.snapshotter.v1.overlayfs", "/data/containerd"},
              {"/data/images/overlay-images", "/data/images"},
              {"/data/other", "/data/other"}};
  for (const auto& row : rows) {
    SoundNode node;
    node.files.root = {20 * gigabyte, 18 * gigabyte, 1};
    node.cri->spoken_root = row.told;
    const auto findings = check_disk(node.plan(), node.look());
    REQUIRE_FALSE(findings.empty());
    CHECK_THAT(findings[0].what, Catch::Contains(std::string(row.store) + " have"));
  }
}

TEST_CASE("the command that sets a sandbox image suits the configuration that is there") {
  CHECK_THAT(edited("version = 2\n  sandbox_image = \"registry.k8s.io/pause:3.6\"\n"),
             Catch::StartsWith("`sed -Ei 's|^( *sandbox(_image)? *= *).*|"));
  CHECK_THAT(edited("version = 2\n[plugins]\n  [plugins.\"io.containerd.grpc.v1.cri\"]\n"),
             Catch::Contains(R"(/a\    sandbox_image = "registry.k8s.io/pause:3.10.2"')"));
  CHECK_THAT(edited("version = 3\n[plugins.'io.containerd.cri.v1.images'.pinned_images]\n"),
             Catch::Contains(R"(/a\    sandbox = "registry.k8s.io/pause:3.10.2"')"));
  CHECK_THAT(edited("version = 3\n"), Catch::Contains("pinned_images]\\nsandbox = ") &&
                                          Catch::Contains(">> /etc/containerd/config.toml"));
  CHECK(edited("version = 4  # containerd 2.3\n") == edited("version = 3\n"));
  for (const char* old : {"", "disabled_plugins = [\"cri\"]\n"})
    CHECK_THAT(edited(old), Catch::StartsWith("`containerd config default | sed -E "));
  CHECK_THAT(set_sandbox_image("cri-o", kPause, MemoryFiles()),
             Catch::Contains("pause_image = \"registry.k8s.io/pause:3.10.2\"") &&
                 Catch::Contains("systemctl restart crio"));
}

}  // namespace kcluster
