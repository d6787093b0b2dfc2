#include <catch2/catch.hpp>

#include "base/json_in.h"
#include "base/yaml.h"
#include "config/join.h"
#include "host/memory_files.h"
#include "kube/client.h"
#include "kubernetes/paths.h"
#include "manifest/pod_items.h"
#include "manifest/static_pod.h"
#include "node/stored_configuration.h"
#include "phases/certs/plan/rotation.h"
#include "phases/certs/rotate_cluster.h"
#include "phases/certs/rotate_node.h"
#include "phases/reconfigure/cluster.h"
#include "phases/reconfigure/configure.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/followers.h"
#include "phases/reconfigure/journal.h"
#include "phases/reconfigure/plan/change.h"
#include "phases/reconfigure/transaction.h"
#include "phases/upgrade/plan/plan.h"
#include "plan/pods/manual_changes.h"
#include "plan/reconfigure/settings.h"
#include "tests/support/memory_runner.h"
#include "tests/support/mortal_ports.h"
#include "tests/unit/upgrade/upgrade_world.h"

using namespace kcluster;

namespace {

/// The control plane of the upgrade's tests, with a worker beside it.
struct ReconfigureWorld : UpgradeWorld {
  ReconfigureWorld() {
    for (const std::string name : {"cka-control", "worker"})
      api->put("/api/v1/nodes/" + name, {{"kind", "Node"}, {"metadata", {{"name", name}}}});
  }

  Json with(const std::vector<std::string>& assignments) const {
    return requested_settings(stored, {.set = assignments}, member, {});
  }

  NodeChange plan_change(const std::vector<std::string>& assignments) {
    NodeChange change{.node = "cka-control",
                      .control_plane = true,
                      .settings_before = stored,
                      .settings_after = with(assignments)};
    change.restarts = {{}, kChangeFolder / "aside", "", "/usr/bin/kcluster"};
    const auto after = node_config(change.settings_after, member);
    MemoryFiles draft(&files);
    configure_control_plane(config, after, {}, draft, clock.now());
    take_draft(draft, files, change);
    plan_stored_settings(Client(api), change);
    return change;
  }

  void run(const ChangeJournal& journal) {
    auto runner = runner_over(ports_over(files, system, {}), "reconfigure apply");
    run_change(journal, runner);
  }

  /// Whether it got to its end before its process died at that change.
  bool survives(const NodeChange& change, unsigned last) {
    const auto life = std::make_shared<Life>(last, Tear::after);
    MortalFiles mortal_files(files, life);
    MortalSystem mortal_system(system, life);
    return !crashes([&] {
      auto runner = runner_over(ports_over(mortal_files, mortal_system, life), "reconfigure apply");
      run_change({change}, runner);
    });
  }

  void edit_by_hand(const std::string& component, const std::string& flag,
                    const std::string& value) {
    edit_pod(files, component, [&](Json& pod) {
      put_item(pod, component, {ManualChange::Kind::flag, flag, Json::array({value})});
    });
  }

  bool worker_is_behind() const {
    return !value_in(*api->object("/api/v1/nodes/worker"), kBehindPointer).is_null();
  }

  Config config = upgraded_config(node_to_upgrade(), kUpgradedFrom, {});
  JoinConfiguration member{.node = config.init.node,
                           .control_plane = JoinControlPlane{config.init.local_api}};
  Json stored = settings_of(config);
};

}  // namespace

TEST_CASE("a change that is killed anywhere is continued, or rolled back, from its journal",
          "[faults]") {
  ReconfigureWorld whole;
  const auto before = whole.all();
  const auto change = whole.plan_change(
      {"scheduler.extraArgs.v=2", "apiServer.certSANs=a.test", "kubelet.maxPods=9"});
  whole.run({change});
  const bool back = GENERATE(false, true);
  for (unsigned last = 1;; ++last) {
    CAPTURE(back, last);
    ReconfigureWorld world;
    if (world.survives(change, last)) break;
    const auto journal = read_change(world.files);
    if (!back)
      world.run(journal.value_or(ChangeJournal{change}));
    else if (journal)
      world.run(rollback_of(*journal, world.files));
    REQUIRE(world.all() == (back ? before : whole.all()));
    REQUIRE(world.system.active("kubelet"));
    if (!back) REQUIRE(world.worker_is_behind());
  }
}

TEST_CASE("a setting wins over a manual edit of the same flag, and leaves others alone") {
  ReconfigureWorld world;
  world.edit_by_hand("kube-apiserver", "v", "9");
  world.edit_by_hand("kube-apiserver", "profiling", "false");
  CHECK(world.plan_change({}).empty());
  world.run({world.plan_change({"apiServer.extraArgs.v=2"})});
  CHECK_THAT(*world.files.read(kServerPod), Catch::Contains("--v=2") &&
                                                Catch::Contains("--profiling=false") &&
                                                !Catch::Contains("--v=9"));
  world.edit_by_hand("kube-apiserver", "v", "3");
  CHECK_THROWS_WITH(rollback_of(*read_change(world.files), world.files),
                    Catch::Contains("would lose that"));
}

TEST_CASE("a configuration that somebody else stored meanwhile is kept, and the node goes back") {
  ReconfigureWorld world;
  const auto change = world.plan_change({"apiServer.extraArgs.v=2", "kubelet.maxPods=9"});
  Client api(world.api);
  change_configuration(api, [](Json& cluster) { cluster["clusterName"] = "theirs"; });
  const auto before = world.all();
  CHECK_THROWS_WITH(world.run({change}), Catch::Contains("was changed while"));
  CHECK(world.all() == before);
  CHECK_FALSE(world.worker_is_behind());
}

TEST_CASE("a change that a later one has overtaken is not rolled back") {
  ReconfigureWorld world;
  const auto change = world.plan_change({"apiServer.extraArgs.v=2"});
  world.run({change});
  Client api(world.api);
  refuse_if_overtaken(change, api);
  change_configuration(api, [](Json& cluster) { cluster["clusterName"] = "later"; });
  CHECK_THROWS_WITH(refuse_if_overtaken(change, api), Catch::Contains("was changed after"));
}

TEST_CASE("settings that were only added to the ConfigMaps reach the node") {
  ReconfigureWorld world;
  const auto edited =
      node_config(world.with({"apiServer.extraArgs.v=2", "kubelet.maxPods=9"}), world.member);
  configure_control_plane(edited, edited, {}, world.files, world.clock.now());
  CHECK_THAT(*world.files.read(kServerPod), Catch::Contains("--v=2"));
  CHECK(configure_kubelet(edited, edited, {}, world.files));
  CHECK(*world.files.read(paths::kubelet_config) == "kind: KubeletConfiguration\nmaxPods: 9\n");
}

TEST_CASE("adopt takes etcd's directory and image, but nothing that names this node") {
  ReconfigureWorld world;
  const auto etcd = manifest_path("etcd");
  auto moved = world.config;
  moved.cluster.local_etcd = {.image_repository = "mirror.test", .data_dir = "/data/etcd"};
  world.files.write(etcd, write_yaml(generated_pods(moved, {}).at("etcd")), {0600});
  world.edit_by_hand("kube-apiserver", "bind-address", "192.168.1.20");
  const auto taken = adopted(world.config, {}, world.files);
  CHECK(settings_of(taken) == settings_of(moved));

  ReconfigureWorld follower;  // keeps its own data where it is
  configure_control_plane(follower.config, taken, {}, follower.files, follower.clock.now());
  CHECK_THAT(*follower.files.read(etcd),
             Catch::Contains("mirror.test/etcd:") && !Catch::Contains("/data/etcd"));
}

TEST_CASE("etcd's tag moves up within its minor version only") {
  ReconfigureWorld world;
  CHECK(world.plan_change({"etcd.local.imageTag=3.6.99-0"}).images ==
        std::vector<std::string>{"registry.k8s.io/etcd:3.6.99-0"});
  CHECK(world.plan_change({"etcd.local.imageTag=3.6.1-0"}).files.empty());
  CHECK_THROWS_WITH(world.plan_change({"etcd.local.imageTag=3.7.0-0"}),
                    Catch::Contains("not a patch release"));
}

TEST_CASE("one node's etcd can go to a patch release that is pinned to a digest") {
  ReconfigureWorld world;
  raise_etcd_patch("3.6.99-0@sha256:ab", world.files);
  CHECK_THAT(world.files.read(manifest_path("etcd")).value_or(""),
             Catch::Contains("registry.k8s.io/etcd:3.6.99-0@sha256:ab"));
}

TEST_CASE("one node's etcd goes to a newer patch release, and to nothing else") {
  ReconfigureWorld world;
  const auto manifest = manifest_path("etcd");
  raise_etcd_patch("3.6.99-0", world.files);
  const auto raised = world.files.read(manifest).value_or("");
  CHECK_THAT(raised, Catch::Contains("registry.k8s.io/etcd:3.6.99-0"));
  raise_etcd_patch("3.6.11-0", world.files);
  for (const auto* tag : {"3.7.0-0", "3.5.100-0", "4.6.100"})
    CHECK_THROWS_WITH(raise_etcd_patch(tag, world.files), Catch::Contains("not a patch release"));
  CHECK_THROWS_WITH(raise_etcd_patch("latest", world.files), Catch::Contains("invalid version"));
  CHECK(world.files.read(manifest) == raised);
  world.files.remove(manifest);
  CHECK_THROWS_WITH(raise_etcd_patch("3.6.99-0", world.files), Catch::Contains("has no etcd"));
}

TEST_CASE("a rotation's keys open only for a control plane, and only unaltered") {
  ReconfigureWorld world;
  Client api(world.api);
  const auto old = [&] { return signing_keys({"etcd"}, paths::pki, world.files); };
  const auto fresh = [&] {
    return new_rotation({"etcd"}, world.config.cluster, world.files, world.clock.now());
  };
  const auto made = fresh();
  begin_rotation(made, old(), api);
  CHECK_THROWS_WITH(begin_rotation(fresh(), old(), api), Catch::Contains("under way"));
  auto rotation = *read_rotation(api);
  rotation.stage = RotationStage::sign;
  CHECK(stage_keys(rotation, old(), api).at("etcd").reveal() == made.keys.at("etcd").reveal());
  CHECK_THROWS_WITH(stage_keys(rotation, fresh().keys, api), Catch::Contains("does not open"));
  CHECK_THROWS_WITH(stage_keys(fresh().rotation, old(), api), Catch::Contains("does not open"));
}
