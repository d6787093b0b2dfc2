#include "phases/backup/backup_histories.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <random>

#include "host/rfc3339.h"

namespace kcluster {
namespace {

using std::chrono::days;
using std::chrono::hours;

/// A running etcd with a timer.
struct Uploader {
  BackupPosition position{"0123456789ab", 500, "aaaaaaaaaaaa"};
  Retention retention{2};
  hours clock_error{0};
  std::string newest = {};
};

struct SharedBucket {
  Time now = *parse_time("2026-11-01T00:00:00Z");
  std::vector<StoredBackup> backups;
  int restores = 100;

  Uploader restored(Uploader from) {
    now += std::chrono::minutes(5);
    const auto seconds = std::chrono::floor<Seconds>((now + from.clock_error).time_since_epoch());
    from.position.revision =
        std::max<std::int64_t>(from.position.revision, 10'000 * seconds.count());
    from.position.history = short_cluster_id(std::to_string(++restores));
    from.newest.clear();
    return from;
  }

  /// Returns what its retention has removed.
  std::vector<StoredBackup> upload(Uploader& by, Seconds after = Seconds(60)) {
    now += after;
    by.position.revision += 100;
    by.newest = backup_name(sealed_names, now + by.clock_error, by.position);
    auto backup = parse_backup_name(by.newest).value();
    backup.position = by.position;
    backup.stored = now;
    backups.push_back(backup);
    const BackupHistories histories(backups);
    if (!by.position.history.empty()) backups.back().history_began = histories.of(backup).began;
    conflict = histories.conflict_with(backup).has_value();
    auto removed = histories.surplus(backup, by.retention);
    for (const auto& each : removed)
      std::erase_if(backups, [&](const StoredBackup& kept) { return kept.name == each.name; });
    return removed;
  }

  void nights(int count, Uploader& by) {
    while (count-- > 0) upload(by, days(1));
  }

  bool has(const std::string& name) const {
    return std::ranges::count(backups, name, &StoredBackup::name) > 0;
  }

  /// "": a restore has to ask.
  std::string chosen() const {
    const BackupHistories histories(backups);
    const auto& latest = histories.all().back();
    return histories.related(latest, HistoryRelation::rival).empty() ? latest.backups.back().name
                                                                     : "";
  }

  bool conflict = false;  ///< as the last upload found it
};

void check_protected(const Uploader& living, const SharedBucket& bucket) {
  REQUIRE(bucket.has(living.newest));
  const BackupHistories histories(bucket.backups);
  const auto newest = histories.newest_at(living.position).value();
  REQUIRE(newest.name == living.newest);
  const auto& own = histories.of(newest);
  REQUIRE(own.backups.back().name == living.newest);
  // Only an expired history goes unmentioned by a restore.
  REQUIRE((relation_of(own, histories.all().back()) != HistoryRelation::expired));
}

}  // namespace

TEST_CASE("a copy beside the cluster removes only its own backups, and a restore asks") {
  SharedBucket bucket;
  Uploader production;
  bucket.nights(2, production);
  auto copy = bucket.restored(production);
  for (int night = 0; night < 40; ++night) {
    for (const auto& each : bucket.upload(copy, days(1)))
      CHECK(each.position.history == copy.position.history);
    bucket.upload(production);
    CHECK(bucket.conflict);
    CHECK(bucket.chosen().empty());
  }
  CHECK(bucket.backups.size() == 4);
  bucket.nights(1, production);
  CHECK_FALSE(bucket.conflict);
  bucket.nights(35, production);
  CHECK(bucket.chosen() == production.newest);
}

TEST_CASE("an hourly copy does not take a daily cluster for dead") {
  SharedBucket bucket;
  Uploader production;
  bucket.nights(2, production);
  auto copy = bucket.restored(production);
  for (int hour = 0; hour < 47; ++hour) bucket.upload(copy, hours(1));
  CHECK(bucket.backups.size() == 4);
}

TEST_CASE("a successor ages out its predecessor's backups, the newest last") {
  SharedBucket bucket;
  Uploader lost;
  if (GENERATE(false, true)) lost.position.history.clear();  // version 0.2.0
  bucket.nights(2, lost);
  auto successor = bucket.restored(lost);
  bucket.nights(3, successor);
  CHECK(bucket.chosen() == successor.newest);
  CHECK_FALSE(bucket.conflict);
  CHECK(bucket.backups.size() == 4);
  bucket.nights(1, successor);
  CHECK(bucket.backups.size() == 3);
  CHECK(bucket.has(lost.newest));
  bucket.nights(33, successor);
  CHECK(bucket.backups.size() == 2);
}

TEST_CASE("a machine that comes back neither outranks nor prunes its successor") {
  SharedBucket bucket;
  Uploader replaced;
  if (GENERATE(false, true)) replaced.position.history.clear();
  bucket.nights(2, replaced);
  auto successor = bucket.restored(replaced);
  bucket.nights(GENERATE(2, 50), successor);
  bucket.nights(10, replaced);
  CHECK(bucket.chosen().empty());
  CHECK(bucket.backups.size() == 4);
}

TEST_CASE("a cluster takes over the backups that it took with version 0.2.0") {
  SharedBucket bucket;
  Uploader cluster;
  const auto history = std::exchange(cluster.position.history, "");
  bucket.nights(2, cluster);
  cluster.position.history = history;
  CHECK(bucket.upload(cluster, days(1)).size() == 1);
  CHECK(BackupHistories(bucket.backups).all().size() == 1);
}

TEST_CASE("the backup of a member that is cut off stands in for no other") {
  SharedBucket bucket;
  Uploader cluster;
  bucket.nights(1, cluster);
  auto member = cluster;
  member.position.has_quorum = false;
  bucket.nights(1, member);
  CHECK(BackupHistories(bucket.backups).newest_at(cluster.position)->name == cluster.newest);
  const auto marked = parse_marker_name(marker_name(bucket.backups.back())).value();
  CHECK_FALSE(marked.position.has_quorum);
  CHECK((marked.history_began == bucket.backups.front().stored));
  CHECK_FALSE(parse_marker_name(marker_name(marked) + "_copy"));
}

TEST_CASE("the living cluster's newest backup survives copies, undos, returns and wrong clocks") {
  const auto seed = GENERATE(range(0U, 40U));
  CAPTURE(seed);
  std::mt19937 draw(seed);
  SharedBucket bucket;
  std::vector<Uploader> all(1);  // the first is the living one; the others run now and then
  for (int night = 0; night < 50; ++night) {
    bucket.upload(all.front(), days(1));
    const auto other = draw() % all.size();
    const auto event = draw() % 12;
    if (event == 0) all.push_back(bucket.restored(all.front()));
    if (event == 1) all.insert(all.begin(), bucket.restored(all.front()));
    if (event == 2) std::swap(all.front(), all[other]);
    if (event == 3) all[other].clock_error = days(static_cast<int>(draw() % 800) - 400);
    if (event == 4) all[other].retention = {1 + draw() % 3, days(draw() % 3)};
    if (event == 1 || event == 2) bucket.upload(all.front());
    for (auto count = draw() % 5; count > 0; --count) {
      bucket.upload(all[other]);
      check_protected(all.front(), bucket);
    }
  }
}

}  // namespace kcluster
