// Whatever files lie on a control plane, its backup succeeds, verifies, and can be restored.
#include <algorithm>
#include <catch2/catch.hpp>
#include <cstdlib>
#include <random>

#include "base/json_in.h"
#include "base/text.h"
#include "host/real_files.h"
#include "kubernetes/control_plane.h"
#include "manifest/static_pod.h"
#include "phases/backup/backup_file.h"
#include "phases/backup/take_backup.h"
#include "phases/restore/workflow.h"
#include "tests/support/temp_folder.h"
#include "tests/unit/upgrade/life_operations.h"
#include "tests/unit/upgrade/random_edits.h"
#include "tests/unit/upgrade/simulated_cluster.h"

using namespace kcluster;

namespace {

class RandomFiles {
 public:
  explicit RandomFiles(unsigned seed) : random_(seed) {}

  /// A file, a link to one, or an empty directory, at most three directories deep.
  void add_entry(Files& files) {
    constexpr const char* kPlaces[] = {paths::kubernetes, paths::pki, paths::manifests,
                                       "/etc/docker/certs.d"};
    Path path = kPlaces[below(std::size(kPlaces))];
    for (auto depth = below(2) * below(4); depth > 0; --depth) path /= name();
    path /= name();
    const auto kind = below(6);
    if (kind == 0) return files.make_dir(path, 0750);
    const auto real = kind == 1 ? Path("/srv") / name() : path;
    contents[path] = "# " + std::to_string(random_()) + "\n";
    files.write(real, contents[path], {0640});
    if (below(4) == 0) files.own(real, 1000, 1000);
    if (real != path) files.link(real, path);
  }

  std::map<Path, std::string> contents;

 private:
  std::size_t below(std::size_t limit) { return random_() % limit; }

  /// Up to 255 bytes, none of them a slash or zero. Its number makes it unique.
  std::string name() {
    constexpr std::size_t kLengths[] = {4, 8, 12, 20, 99, 100, 101, 155, 245, 246, 255};
    constexpr const char* kPieces[] = {"a", " ", "\n", "\"", "\\", "é", "$(", "-", "\x1b", "*"};
    const auto length = kLengths[below(below(2) == 0 ? 4 : std::size(kLengths))];
    const bool is_any_bytes = below(4) == 0;
    auto made = std::to_string(count_++) + "_";
    while (made.size() + 1 < length)
      made += is_any_bytes ? std::string(1, static_cast<char>(1 + below(255)))
                           : kPieces[below(std::size(kPieces))];
    made.resize(std::max(made.size(), length), 'x');
    std::ranges::replace(made, '/', '|');
    return made;
  }

  std::mt19937 random_;
  unsigned count_ = 0;
};

/// What tar's first format and JSON can both hold, with room to spare.
bool is_ordinary(const Path& path) {
  const auto& text = path.native();
  return text.size() < 90 && std::ranges::all_of(text, [](unsigned char c) { return c < 0x80; });
}

class RestoredBackup {
 public:
  explicit RestoredBackup(SimulatedCluster& lost) {
    const auto report = lost.run(
        "etcd backup", [](Runner& runner) { take_backup({.place = kLifeBackup}, {}, runner); });
    for (const auto& result : report.results)
      if (result.name == "gaps") gaps = result.value.dump();
    const BackupFile backup(kLifeBackup, nullptr, lost.files);
    CHECK(examine_snapshot(backup.snapshot(), backup.digest()).damages.none());
    machine = std::make_unique<SimulatedCluster>(lost, kLifeBackup, "node-1", kEditedAddress);
    RestoreOptions options;
    options.backup.file = kLifeBackup;
    options.pki = true;
    options.ignore_preflight_errors = {"all"};
    machine->run("etcd restore", [&](Runner& runner) { restore_with_pki(options, runner, [] {}); });
    for (const char* name : kSharedKeyFiles)
      CHECK(machine->files.read(Path(paths::pki) / name) ==
            lost.files.read(Path(paths::pki) / name));
    for (const char* component : kControlPlanePods)
      CHECK(machine->files.read(manifest_path(component)) ==
            lost.files.read(manifest_path(component)));
  }

  std::string gaps;
  std::unique_ptr<SimulatedCluster> machine;
};

}  // namespace

TEST_CASE("a control plane with files of any name is backed up and restored") {
  const SimulatedCluster original;
  const unsigned rounds = std::getenv("KCLUSTER_TEST_ALL") == nullptr ? 3 : 50;
  for (unsigned round = 0; round < rounds; ++round) {
    INFO("KCLUSTER_SEED=" << chosen_seed() << ", round " << round);
    SimulatedCluster lost(&original);
    RandomFiles added(chosen_seed() + round);
    for (int count = 0; count < 40; ++count) added.add_entry(lost.files);
    const RestoredBackup restored(lost);
    const TempFolder root;
    RealFiles disk(root.path());
    for (const auto& [path, content] : added.contents) {
      INFO(path);
      const auto& files = restored.machine->files;
      if (!is_ordinary(path) && !files.look(path)) {
        CHECK_THAT(restored.gaps, Catch::Contains("an archive cannot hold"));
        continue;
      }
      CHECK(files.read(path) == content);
      // Memory takes names that a disk refuses.
      CHECK_NOTHROW(disk.write(files.resolved(path), content, {}));
    }
  }
}

TEST_CASE("a control plane with any number of files is backed up and restored", "[faults]") {
  SimulatedCluster lost;
  std::mt19937 random(chosen_seed());
  INFO("KCLUSTER_SEED=" << chosen_seed());
  const auto fill = [&](const Path& directory, std::size_t least) {
    for (auto count = least + random() % 100; count > 0; --count)
      lost.files.write(directory / std::to_string(count), "", {0600});
  };
  for (const char* name : {"a", "b", "c", "d", "e", "f"})
    fill(Path(paths::kubernetes) / name, 1700);
  fill(Path(paths::pki) / "users", 2001);
  CHECK_THAT(RestoredBackup(lost).gaps, Catch::Contains("more files"));
}

TEST_CASE("a backup contains no earlier backups") {
  SimulatedCluster cluster;
  const auto back_up = [&](const std::string& place, bool is_snapshot = false) {
    cluster.run("etcd backup", [&](Runner& runner) {
      take_backup({.place = place, .snapshot_only = is_snapshot}, {}, runner);
    });
  };
  const Path directory = "/etc/kubernetes/backups";
  cluster.files.write(directory / "README", "daily", {0644});
  back_up(directory);
  back_up(directory / "monday");
  back_up("/etc/kubernetes/plain.db", true);
  cluster.files.write(directory / "a.tar.age", "age-encryption.org/v1\n-> X25519 …", {0600});
  cluster.files.write(directory / "login.age", "age-encryption.org/v1\n-> X25519 …", {0600});
  cluster.files.write(directory / "b", "kcluster-sealed-1\n…", {0600});
  cluster.files.write(directory / ".c.tar.kcluster", "unfinished", {0600});
  back_up(kLifeBackup);
  const BackupFile backup(kLifeBackup, nullptr, cluster.files);
  const auto& archived = *backup.node()->files();
  CHECK(archived.list(directory).value() == std::vector<std::string>{"README", "login.age"});
  CHECK_FALSE(archived.look("/etc/kubernetes/plain.db"));
  CHECK(backup.gaps(cluster.clock.now()).empty());
}

TEST_CASE("a backup never replaces a member's database") {
  SimulatedCluster cluster;
  const auto back_up = [&](const std::string& place) {
    cluster.run("etcd backup", [&](Runner& runner) {
      take_backup({.place = place, .snapshot_only = true}, {}, runner);
    });
  };
  back_up("/root/snapshot.db");
  auto database = cluster.files.read("/root/snapshot.db").value();
  database.resize(database.size() - 32);
  for (const char* path : {"/var/lib/etcd/member/snap/db", "/mnt/db"})
    cluster.files.write(path, database, {0600});
  CHECK_THROWS_WITH(back_up("/var/lib/etcd/member/snap/db"),
                    Catch::Contains("is in etcd's data directory /var/lib/etcd"));
  CHECK_THROWS_WITH(back_up("/var/lib/etcd"), Catch::Contains("is in etcd's data directory"));
  CHECK_THROWS_WITH(back_up("/mnt/db"), Catch::Contains("exists, and is not a backup"));
  CHECK_NOTHROW(back_up("/root/snapshot.db"));
}
