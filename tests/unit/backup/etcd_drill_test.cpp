#include "phases/backup/drill.h"

#include <catch2/catch.hpp>
#include <cstdlib>
#include <random>

#include "base/error.h"
#include "cri/memory_cri.h"
#include "etcd/memory_etcd.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "host/real_files.h"
#include "phases/backup/drill_room.h"
#include "snapshot/revision.h"
#include "status/leftovers.h"
#include "tests/support/full_disk.h"
#include "tests/support/mortal_ports.h"
#include "tests/support/snapshot_maker.h"

namespace kcluster {
namespace {

const std::vector<BoltEntry> kKeys{put_entry("/registry/pods/a/1", "v", 2),
                                   put_entry("/registry/pods/a/2", "v", 3),
                                   put_entry("/registry/secrets/a/1", "v", 4)};

/// What a true etcd on the restored data would say, unless the test lets it say otherwise.
class Restarted : public MemoryEtcd {
 public:
  explicit Restarted(std::string url) {
    cluster.members = {{0xa1, "drill", {"http://127.0.0.1:2380"}, {std::move(url)}, false}};
    cluster.keys = {"/registry/pods/a/1", "/registry/pods/a/2", "/registry/secrets/a/1"};
  }
  EtcdHash hash_kv(const std::string&, std::int64_t revision) const override {
    return {hash, revision, -1};
  }
  EtcdStatus status(const std::string&) const override {
    EtcdStatus made;
    made.version = "3.6.16";
    made.leader = 0xa1;
    return made;
  }
  std::uint32_t hash = 0;
};

struct EtcdDrillWorld {
  MemoryFiles files;
  MemorySystem system;
  MemoryClock clock;
  std::shared_ptr<MemoryCri> runtime = std::make_shared<MemoryCri>();
  std::shared_ptr<Restarted> etcd =
      std::make_shared<Restarted>("unix:///var/lib/kcluster/kcluster-drill/client.sock");
  std::string asked_for;  // the endpoint
  std::function<std::shared_ptr<Cri>(const std::string&)> cri = [this](const std::string&) {
    return runtime;
  };
  OpenEtcd open = [this](const EtcdAccess& access) {
    asked_for = access.endpoints.at(0);
    return etcd;
  };
  Tell tell;
  DrillPlan plan;
  MemoryBytes snapshot;

  explicit EtcdDrillWorld(const std::vector<BoltEntry>& keys = kKeys)
      : snapshot(make_snapshot(etcd_buckets(keys))) {
    files.make_dir("/var/lib/kcluster", 0700);
    plan.name = "/backup.db";
    plan.work_folder = "/var/lib/kcluster";
    plan.binary = "/opt/etcd";
    system.machine.programs["/opt/etcd --version"] = {0, "etcd Version: 3.6.16\nGit SHA: 1\n", ""};
    etcd->hash = examine_snapshot(snapshot, Digest::required).contents.hash_kv;
  }
  DrillSeen run() { return run(files, system); }
  DrillSeen run(Files& on, System& by) {
    Report report;
    return drill(plan, snapshot, {on, by, clock, report, {}, cri, {}, tell, open}, {});
  }
  std::vector<std::string> left() const { return *files.list("/var/lib/kcluster"); }
};

bool has(const std::vector<std::string>& argv, const std::string& word) {
  return std::find(argv.begin(), argv.end(), word) != argv.end();
}

/// RBAC forbids only "/" and "%" in a name, and the names "." and "..".
std::string any_role_name(std::mt19937& random) {
  const std::vector<std::string> parts{" ",  "é",  "管理者", ":", "?",  "#",  "$(id)", "'", "\"",
                                       "\\", "\n", "\t",     ".", "\x7f", "&", "Admins", std::string(600, 'x')};
  std::string name = "a";
  for (auto count = random() % 6; count > 0; --count)
    name.insert(random() % 2 == 0 ? 0 : name.size(), parts[random() % parts.size()]);
  return name;
}

std::string own_oom_score() { return RealFiles().read("/proc/self/oom_score_adj").value(); }

}  // namespace

TEST_CASE("a backup verifies and passes its drill whatever its objects are called") {
  const char* chosen = std::getenv("KCLUSTER_SEED");
  const auto seed = chosen != nullptr ? std::stoul(chosen) : 1;
  INFO("KCLUSTER_SEED=" << seed);
  std::mt19937 random(seed);
  const std::vector<std::string> folders{"/registry/clusterroles/", "/registry/rolebindings/shop/",
                                         "/registry/example.com/widgets/"};
  std::set<std::string> names;
  while (names.size() < 300) names.insert(folders[random() % 3] + any_role_name(random));
  std::vector<BoltEntry> keys;
  for (const auto& name : names) keys.push_back(put_entry(name, "v", std::ssize(keys) + 2));
  EtcdDrillWorld world(keys);
  world.etcd->cluster.keys = {names.begin(), names.end()};
  CHECK_NOTHROW(require_sound(examine_snapshot(world.snapshot, Digest::required), "the backup"));
  const auto seen = world.run();
  CHECK(seen.faults == std::vector<std::string>{});
  CHECK(seen.file.keys == names.size());
  CHECK(seen.file.by_prefix.size() == folders.size());
}

TEST_CASE("a drill starts its sweeper outside its own unit, before it writes any data") {
  EtcdDrillWorld world;
  world.files.make_dir("/run/systemd/system", 0755);
  world.snapshot = MemoryBytes("no database, so that nothing is restored");
  CHECK_THROWS_AS(world.run(), Error);
  REQUIRE(world.system.changes().size() == 1);
  const auto& argv = world.system.changes().front().argv;
  CHECK((has(argv, "systemd-run") && has(argv, "/var/lib/kcluster/kcluster-drill")));
}

TEST_CASE("while a drill runs, kcluster and its children are the first to go without memory") {
  EtcdDrillWorld world;
  const auto before = own_oom_score();
  std::string during;
  world.plan.use_data = [&](const DrillRoom&) { during = own_oom_score(); };
  world.run();
  CHECK(during == "1000\n");
  CHECK(own_oom_score() == before);
}

TEST_CASE("what a power cut leaves of a drill is reported and removed, in any work directory") {
  EtcdDrillWorld world;
  world.plan.work_folder = GENERATE("/var/lib/kcluster", "/mnt/large");
  const auto directory = world.plan.work_folder / "kcluster-drill";
  world.files.make_dir(world.plan.work_folder, 0700);
  const auto life = std::make_shared<Life>(8, Tear::after);
  MortalFiles mortal(world.files, life);
  CHECK_THROWS_AS(world.run(mortal, world.system), Crash);
  REQUIRE(world.files.list(directory).value().size() > 0);
  world.files.write(directory / "lock", "", {0600});
  const auto leftovers = [&] { return node_leftovers(world.files, world.system, {}); };

  world.system.machine.programs["sh"] = {1, "", ""};  // flock finds the lock held
  CHECK(leftovers().empty());
  world.system.machine.programs["sh"] = {0, "", ""};
  REQUIRE(leftovers().size() == 1);
  CHECK(leftovers().front().name == directory);
  SECTION("by a command that changes the node") {
    remove_leftovers(world.files, world.system, {}, {});
  }
  SECTION("by the next drill") {
    world.plan.work_folder = "/var/lib/kcluster";
    world.run();
  }
  CHECK_FALSE(world.files.look(directory));
  CHECK(world.left().empty());
}

TEST_CASE("a backup of a cluster that was restored passes its drill") {
  auto keys = kKeys;
  keys.push_back({revision_bytes(1000, 0), "", 0});
  CHECK(EtcdDrillWorld(keys).run().faults.empty());
}

TEST_CASE("a good backup passes its drill, and nothing of it is left") {
  EtcdDrillWorld world;
  const auto seen = world.run();
  CHECK(seen.faults.empty());
  CHECK(seen.warnings.empty());
  CHECK(seen.version == "3.6.16");
  CHECK(seen.file.keys == 3);
  CHECK(seen.file.by_prefix.at("/registry/pods/") == 2);
  CHECK(seen.etcd_counts.by_prefix == seen.file.by_prefix);
  CHECK(world.left().empty());
  CHECK(world.asked_for == "unix:///var/lib/kcluster/kcluster-drill/client.sock");
  const auto& argv = world.system.changes().back().argv;
  CHECK(has(argv, "--bounding-set=-all"));
  CHECK(has(argv, "--listen-peer-urls=unix:///var/lib/kcluster/kcluster-drill/peer.sock"));
}

TEST_CASE("whatever differs is told: hash, keys, a kind, alarms") {
  EtcdDrillWorld world;
  SECTION("the hash") { ++world.etcd->hash; }
  SECTION("a key that is gone") { world.etcd->cluster.keys.erase("/registry/pods/a/2"); }
  SECTION("one of another kind") {
    world.etcd->cluster.keys.erase("/registry/pods/a/2");
    world.etcd->cluster.keys.insert("/registry/secrets/a/2");
  }
  SECTION("an alarm that was not saved") {
    world.etcd->cluster.alarms = {{0xa1, EtcdAlarm::Kind::no_space}};
  }
  CHECK_FALSE(world.run().faults.empty());
  CHECK(world.left().empty());
}

TEST_CASE("an alarm of the backup: no space is a warning, corruption a fault") {
  auto buckets = etcd_buckets(kKeys);
  const bool corrupt = GENERATE(false, true);
  buckets["alarm"] = {{MessageWriter().number(1, 0xa1).number(2, corrupt ? 2 : 1).text(), "", 0}};
  EtcdDrillWorld world;
  world.snapshot = MemoryBytes(make_snapshot(buckets));
  world.etcd->cluster.alarms = {
      {0xa1, corrupt ? EtcdAlarm::Kind::corrupt : EtcdAlarm::Kind::no_space}};
  const auto seen = world.run();
  CHECK(seen.faults.size() == (corrupt ? 1 : 0));
  CHECK(seen.warnings.size() == (corrupt ? 0 : 1));
}

TEST_CASE("etcd's users are let in for the drill alone") {
  auto buckets = etcd_buckets(kKeys);
  buckets["auth"].insert(buckets["auth"].begin(), {"authEnabled", "\x01", 0});
  EtcdDrillWorld world;
  world.snapshot = MemoryBytes(make_snapshot(buckets));
  const auto seen = world.run();
  CHECK(seen.snapshot.contents.auth);
  CHECK(seen.faults.empty());
  CHECK(seen.warnings.size() == 1);
}

TEST_CASE("without a given etcd the program of the node's own is copied") {
  EtcdDrillWorld world;
  world.plan.binary.clear();
  world.plan.cri_sockets = {"unix:///run/containerd/containerd.sock"};
  const std::string copy = "/var/lib/kcluster/kcluster-drill/etcd";
  world.system.machine.programs[copy + " --version"] = {0, "etcd Version: 3.6.16\n", ""};
  CHECK_THROWS_WITH(world.run(), Catch::Contains("no etcd is running on this node"));
  CHECK(world.left().empty());
  Container container;
  container.id = "c1";
  container.name = "etcd";
  container.pod_namespace = "kube-system";
  container.image = "registry.k8s.io/etcd:3.6.16-0";
  container.state = Container::State::running;
  world.runtime->runtime.containers = {container};
  world.runtime->runtime.processes = {{"c1", 4711}};
  world.files.write("/proc/4711/exe", "a program", {0755});
  const auto seen = world.run();
  CHECK(seen.etcd == "of registry.k8s.io/etcd:3.6.16-0");
  CHECK(has(world.system.changes().back().argv, copy));
  CHECK(world.left().empty());
}

TEST_CASE("an etcd that does not start says why, and what is no etcd is refused") {
  EtcdDrillWorld world;
  SECTION("it ends at once") {
    world.system.machine.programs["setpriv"] = {1, "", "version 3.7.0 is not supported\n"};
    CHECK_THROWS_WITH(world.run(), Catch::Contains("version 3.7.0 is not supported"));
  }
  SECTION("the kernel kills it, which says nothing about the backup") {
    world.system.machine.programs["setpriv"] = {137, "", ""};
    CHECK_THROWS_WITH(world.run(), Catch::Contains("was killed, probably for lack of memory"));
  }
  SECTION("it is another program") {
    world.plan.binary = "/bin/true";
    world.system.machine.programs["/bin/true --version"] = {0, "true 9.1\n", ""};
    CHECK_THROWS_WITH(world.run(), Catch::Contains("does not report an etcd version"));
  }
  SECTION("it is older than the backup") {
    world.system.machine.programs["/opt/etcd --version"] = {0, "etcd Version: 3.5.35\n", ""};
    CHECK_THROWS_WITH(world.run(), Catch::Contains("is from etcd 3.6.0"));
  }
  CHECK(world.left().empty());
}

TEST_CASE("one drill at a time, in a folder of one's own") {
  EtcdDrillWorld world;
  SECTION("another one is under way") {
    world.files.write("/var/lib/kcluster/kcluster-drill/data/x", "theirs", {0600});
    world.system.machine.locked.insert("/var/lib/kcluster/kcluster-drill/lock");
    CHECK_THROWS_WITH(world.run(), Catch::Contains("another drill is running"));
    CHECK(world.files.read("/var/lib/kcluster/kcluster-drill/data/x") == "theirs");
  }
  SECTION("a folder of someone else") {
    world.files.make_dir("/var/lib/kcluster/kcluster-drill", 0777);
    world.files.own("/var/lib/kcluster/kcluster-drill", 1000, 1000);
    CHECK_THROWS_WITH(world.run(), Catch::Contains("not a directory owned by this user"));
  }
  SECTION("a link") {
    world.files.link("/etc", "/var/lib/kcluster/kcluster-drill");
    CHECK_THROWS_WITH(world.run(), Catch::Contains("not a directory owned by this user"));
  }
  SECTION("a path in which there can be no socket") {
    world.plan.work_folder = "/mnt/my backups";
    CHECK_THROWS_AS(world.run(), Error);
  }
  CHECK(world.system.changes().empty());
}

TEST_CASE("whenever the disk fills meanwhile, the drill leaves nothing there, and again it works") {
  on_filling_disks([](FillingDisk& disk) {
    EtcdDrillWorld world;
    FillingFiles filling(world.files, disk);
    try {
      const auto seen = world.run(filling, world.system);
      CHECK(seen.faults.empty());
    } catch (const Error& error) {
      CHECK_THAT(render(error), Catch::Contains("/var/lib/kcluster/kcluster-drill") &&
                                    Catch::Contains("No space left on device") &&
                                    Catch::Contains("free some disk space"));
      CHECK(world.left().empty());
      CHECK(world.run().faults.empty());
    }
    CHECK(world.left().empty());
  });
}

TEST_CASE("wherever a drill is killed, the next one clears what it left", "[faults]") {
  const auto tear = GENERATE(Tear::before, Tear::half, Tear::after);
  for (unsigned last = 1;; ++last) {
    REQUIRE(last < 100);
    EtcdDrillWorld world;
    const auto life = std::make_shared<Life>(last, tear);
    MortalFiles files(world.files, life);
    MortalSystem system(world.system, life);
    try {
      world.run(files, system);
    } catch (const Crash&) {
    }
    CHECK(world.run().faults.empty());
    CHECK(world.left().empty());
    if (!life->dead()) break;
  }
}

}  // namespace kcluster
