#include "phases/restore/lost_writes.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "snapshot/bolt_walk.h"
#include "snapshot/resources.h"

namespace kcluster {
namespace {

constexpr std::int64_t kPage = 5000;
constexpr std::int64_t kRestoreBump =
    1'000'000'000;  // the least by which a restore raises the revision

using Counts = std::map<std::string, std::uint64_t>;

Counts objects_in(const FileBytes& snapshot, const SnapshotReport& seen) {
  Damages damages;
  const auto file = open_bolt(snapshot, seen.size, damages);
  return file ? count_resources(*file).by_prefix : Counts{};
}

Counts objects_of(const Etcd& etcd) {
  Counts counts;
  EtcdKeyRange range{"/registry/", "", kPage, 0};
  for (bool more = true; more;) {
    const auto page = etcd.keys(range);
    for (const auto& key : page.keys) {
      const std::string kind(resource_prefix(key));
      if (!kind.empty() && (counts.size() < most_resources || counts.contains(kind)))
        ++counts[kind];
    }
    more = page.more && !page.keys.empty();
    if (more) range.after = page.keys.back();
    range.revision = page.revision;
  }
  return counts;
}

Json to_json(const ObjectChanges& changes) {
  auto made = Json::object();
  for (const auto& [kind, count] : changes)
    made[kind] = {{"now", count.before}, {"inBackup", count.now}};
  return made;
}

}  // namespace

LiveData read_live_data(const Etcd& etcd) {
  LiveData now{attempt([&] { return etcd.revision(etcd.endpoints().front()); }).value};
  if (now.revision) now.objects = attempt([&] { return objects_of(etcd); }).value;
  return now;
}

LostWrites lost_writes(const FileBytes& snapshot, const SnapshotReport& seen, const LiveData& now) {
  LostWrites lost;
  if (now.revision) lost.writes = *now.revision - seen.contents.revision;
  if (!now.objects) return lost;
  for (const auto& [kind, count] : *now.objects) lost.objects[kind].before = count;
  for (const auto& [kind, count] : objects_in(snapshot, seen)) lost.objects[kind].now = count;
  std::erase_if(lost.objects,
                [](const auto& each) { return each.second.before == each.second.now; });
  return lost;
}

Result lost_result(const LostWrites& lost) {
  std::string words =
      lost.writes
          ? fmt::format("{} writes since the backup are lost, node heartbeats included\n",
                        *lost.writes)
          : "etcd does not respond: the number of writes lost since the backup is unknown\n";
  if (lost.writes && *lost.writes >= kRestoreBump)
    words = "all writes since the backup are lost; an earlier restore hides their number\n";
  if (lost.writes && *lost.writes < 0)
    words = "etcd's current data is lost; it has a lower revision than the backup\n";
  for (const auto& [kind, count] : lost.objects)
    words += fmt::format("  {}: {} now, {} in the backup\n", kind, count.before, count.now);
  Json value{{"writes", nullptr}, {"objects", to_json(lost.objects)}};
  if (lost.writes) value["writes"] = *lost.writes;
  return {"lostWrites", value, words};
}

}  // namespace kcluster
