#include "phases/backup/backup_room.h"

#include <catch2/catch.hpp>

namespace kcluster {
namespace {

using Names = std::vector<std::string>;

constexpr std::uint64_t kGiB = 1ULL << 30U;

/// Three backups of 1 GiB each, behind one of another cluster, on a disk of 100 GiB.
Names removed_for(std::uint64_t size, std::uint64_t free) {
  std::vector<StoredBackup> all{{.name = "other", .position = {"theirs"}, .size = 50 * kGiB}};
  for (const auto* name : {"first", "second", "newest"})
    all.push_back({.name = name, .position = {"ours"}, .size = kGiB});
  Names names;
  for (const auto& each : backups_in_the_way(all, "ours", size * kGiB, {100 * kGiB, free * kGiB}))
    names.push_back(each.name);
  return names;
}

}  // namespace

TEST_CASE("the oldest backups go before a new one would make the kubelet evict pods") {
  CHECK(removed_for(1, 16).empty());
  CHECK(removed_for(2, 16) == Names{"first"});
  CHECK(removed_for(3, 16) == Names{"first", "second"});
  CHECK_THROWS_WITH(removed_for(4, 16), Catch::Contains("must stay free"));
}

TEST_CASE("on a disk that is short anyway, a backup replaces old ones and never fills it") {
  CHECK(removed_for(1, 10) == Names{"first"});
  CHECK(removed_for(5, 10) == Names{"first", "second"});
  CHECK_THROWS_WITH(removed_for(3, 2), Catch::Contains("must stay free"));
}

}  // namespace kcluster
