#include "phases/backup/backup_names.h"

#include <catch2/catch.hpp>

#include "host/rfc3339.h"

namespace kcluster {
namespace {

using Days = std::vector<int>;

const Time kFirstDay = *parse_time("2026-11-01T00:00:00Z");

StoredBackup of_day(int day, const BackupPosition& position = {"0123456789ab", 7},
                    const BackupNames& kind = sealed_names) {
  return parse_backup_name(backup_name(kind, kFirstDay + std::chrono::days(day), position)).value();
}

Days surplus_days(const std::vector<StoredBackup>& all, int newest, const Retention& retention) {
  Days days;
  for (const auto& each : surplus_backups(all, of_day(newest), retention))
    days.push_back(static_cast<int>((each.taken - kFirstDay) / std::chrono::days(1)));
  return days;
}

}  // namespace

TEST_CASE("a backup's name gives its kind, time and position") {
  const auto backup = parse_backup_name("kcluster-20261101T000000Z-0123456789ab-42.tar.sealed");
  REQUIRE(backup);
  CHECK((backup->kind == sealed_names));
  CHECK((backup->taken == kFirstDay));
  CHECK(backup->position.cluster == "0123456789ab");
  CHECK(backup->position.revision == 42);
  CHECK(parse_backup_name("etcd-20261101T000000Z.db")->position.cluster.empty());
}

TEST_CASE("only names exactly as kcluster gives them are backups") {
  for (const char* name :
       {"kcluster-before-upgrade.tar", "kcluster-0.tar", "kcluster-.tar", "kcluster.tar", "",
        "kcluster-20261101T000000Z.tar.sha256", "kcluster-20261101T000000Z-copy.tar",
        "kcluster-20261341T000000Z.tar", "kcluster-20261101T000000Z-0123456789ab-07.tar",
        "kcluster-20261101T000000Z-my-1.tar", "etcd-20261101T000000Z.tar"})
    CHECK_FALSE(parse_backup_name(name));
}

TEST_CASE("a backup stays if it is among the newest or young enough") {
  const std::vector all{of_day(0), of_day(1), of_day(2), of_day(3)};
  CHECK(surplus_days(all, 3, {}).empty());
  CHECK(surplus_days(all, 3, {2}) == Days{0, 1});
  CHECK(surplus_days(all, 3, {0, std::chrono::hours(60)}) == Days{0});
  CHECK(surplus_days(all, 3, {1, std::chrono::hours(30)}) == Days{0, 1});
  CHECK(surplus_days(all, 3, {4, std::chrono::hours(1)}).empty());
}

TEST_CASE("backups of another kind or cluster neither count nor go") {
  const std::vector all{of_day(0), of_day(1, {"ba9876543210", 7}), of_day(2, {}),
                        of_day(3, {"0123456789ab", 7}, archive_names), of_day(4)};
  CHECK(surplus_days(all, 4, {2}).empty());
  CHECK(surplus_days(all, 4, {1}) == Days{0});
}

TEST_CASE("an upload that was never verified does not push a good backup out") {
  std::vector all{of_day(0), of_day(1), of_day(2), of_day(3)};
  all[2].verified = false;
  CHECK(surplus_days(all, 3, {2}) == Days{0});
  CHECK(surplus_days(all, 3, {1}) == Days{0, 1, 2});
}

TEST_CASE("the backup that was just taken stays, even if the clock has gone back") {
  CHECK(surplus_days({of_day(0), of_day(9)}, 0, {1}) == Days{9});
}

}  // namespace kcluster
