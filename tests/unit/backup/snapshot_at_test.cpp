#include "phases/backup/changes/snapshot_at.h"

#include <catch2/catch.hpp>

#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "snapshot/key_store.h"
#include "tests/support/snapshot_maker.h"
#include "tests/support/temp_folder.h"
#include "workflow/runner.h"

namespace kcluster {
namespace {

using Values = std::map<std::string, std::string>;

constexpr const char* kBackup = "kcluster-20261101T000000Z-0123456789ab-4.tar";

/// Each write has a frame of its own, from revision 5 on. An empty value deletes its key.
std::string frames_of(const std::vector<std::pair<std::string, std::string>>& writes, Time time) {
  std::string frames;
  for (std::int64_t revision = 5; const auto& [key, value] : writes) {
    const auto entry =
        value.empty() ? tombstone_entry(key, revision) : put_entry(key, value, revision);
    const KeyChange change{.key = key,
                           .revision = revision,
                           .is_deletion = value.empty(),
                           .size = static_cast<std::uint32_t>(entry.value.size())};
    frames +=
        frame_bytes({kBackup, "history", revision, revision, time}, {{change}, entry.value}, {});
    ++revision;
  }
  return frames;
}

Values values_in(const FileBytes& snapshot) {
  const auto seen = examine_snapshot(snapshot, Digest::required);
  require_sound(seen, "the result");
  Damages none;
  const auto database = open_bolt(snapshot, seen.size, none).value();
  const KeyStore store(database, seen.contents.revision);
  Values values;
  for (const auto& [key, each] : store.keys()) values[key] = store.value_of(each);
  return values;
}

}  // namespace

TEST_CASE("a backup and its changes give the keys of each later revision") {
  MemoryFiles files;
  MemorySystem system;
  MemoryClock clock;
  Report report;
  const auto no_variable = [](const std::string&) { return std::optional<std::string>(); };
  Runner runner({{files, system, clock, report, {}, {}, no_variable}}, {.command = "restore"});
  files.make_dir("/backups", 0700);
  BackupStore backups("/backups", {}, runner);
  ChangeStore store(backups);
  const auto backup = parse_backup_name(kBackup).value();
  const auto frames = frames_of(
      {{"/a", "2"}, {"/b", ""}, {"/d", "1"}, {"/c", ""}, {"/c", "2"}, {"/e", "1"}, {"/f", "1"}},
      backup.taken);
  store.put({kBackup, "0123456789ab", 5, 11, backup.taken}, MemoryBytes(frames));

  const auto [revision, expected] = GENERATE(table<std::int64_t, Values>(
      {{5, {{"/a", "2"}, {"/b", "1"}, {"/c", "1"}}},
       {8, {{"/a", "2"}, {"/d", "1"}}},
       {11, {{"/a", "2"}, {"/c", "2"}, {"/d", "1"}, {"/e", "1"}, {"/f", "1"}}}}));
  const TempFolder temp;
  const MemoryBytes snapshot(make_snapshot(
      etcd_buckets({put_entry("/a", "1", 2), put_entry("/b", "1", 3), put_entry("/c", "1", 4)})));
  MovedSnapshot moved(snapshot, Digest::required, kBackup, temp.path(), {});
  ChangeReader changes(store, backup, nullptr);
  CHECK(moved.go_forward(changes, {{}, revision}).is_at_moment);
  CHECK(values_in(*moved.as_snapshot()) == expected);
}

}  // namespace kcluster
