#include "phases/backup/backup_histories.h"

#include <algorithm>
#include <map>
#include <tuple>

namespace kcluster {
namespace {

constexpr std::chrono::days kHistoryExpiry{35};  // longer than a monthly schedule's round

/// Nodes' clocks may be wrong, so the store's counts. A backup without a marker may have been
/// copied there long after it was taken.
Time upload_time(const StoredBackup& backup) {
  const auto stored = backup.stored.value_or(backup.taken);
  return backup.position.history.empty() ? std::min(stored, backup.taken) : stored;
}

/// A restore raises the revision by 10,000 for each second since the restore before it, which is
/// more than any cluster writes.
bool could_continue(const StoredBackup& lower, const StoredBackup& higher) {
  constexpr std::int64_t kWritesPerSecond = 1000, kSlack = 100'000;
  const auto apart = std::chrono::abs(std::chrono::floor<Seconds>(higher.taken - lower.taken));
  return lower.position.cluster == higher.position.cluster &&
         higher.position.revision - lower.position.revision <=
             kSlack + kWritesPerSecond * apart.count();
}

/// For each backup, sorted by revision, a text that those of its history share. One without a
/// marker, as version 0.2.0 wrote them, joins its neighbour unless a restore lies between them.
std::vector<std::string> history_keys(const std::vector<StoredBackup>& sorted) {
  std::vector<std::string> keys;
  for (const auto& each : sorted) keys.push_back(each.position.history);
  for (auto i = sorted.size(); i > 1; --i)
    if (keys[i - 2].empty() && could_continue(sorted[i - 2], sorted[i - 1]))
      keys[i - 2] = keys[i - 1];
  for (std::size_t i = 0; i < sorted.size(); ++i)
    if (keys[i].empty())
      keys[i] = i > 0 && could_continue(sorted[i - 1], sorted[i]) ? keys[i - 1] : sorted[i].name;
  return keys;
}

std::vector<Time> upload_times(const BackupHistory& history) {
  std::vector<Time> times;
  for (const auto& each : history.backups) times.push_back(upload_time(each));
  std::ranges::sort(times);
  return times;
}

Time::duration longest_round(const BackupHistory& history) {
  const auto times = upload_times(history);
  Time::duration longest{};
  for (std::size_t i = 1; i < times.size(); ++i)
    longest = std::max(longest, times[i] - times[i - 1]);
  return longest;
}

/// Those before its newest verified one.
std::vector<StoredBackup> all_but_newest(std::vector<StoredBackup> backups) {
  while (!backups.empty() && !backups.back().verified) backups.pop_back();
  if (!backups.empty()) backups.pop_back();
  return backups;
}

}  // namespace

HistoryRelation relation_of(const BackupHistory& other, const BackupHistory& own) {
  const auto alone = own.last - std::max(other.last, own.began);
  if (alone > kHistoryExpiry) return HistoryRelation::expired;
  if (other.last > own.began || other.revision() > own.revision()) return HistoryRelation::rival;
  return alone > 2 * std::max(longest_round(other), longest_round(own)) ? HistoryRelation::replaced
                                                                        : HistoryRelation::earlier;
}

BackupHistories::BackupHistories(std::vector<StoredBackup> backups) {
  std::ranges::sort(backups, {}, [](const StoredBackup& each) {
    return std::tie(each.position.cluster, each.position.revision, each.taken, each.name);
  });
  const auto keys = history_keys(backups);
  std::map<std::string, BackupHistory> found;
  for (std::size_t i = 0; auto& each : backups) {
    auto& history = found[each.position.cluster + keys[i++]];
    history.cluster = each.position.cluster;
    if (history.id.empty()) history.id = each.position.history;
    history.began =
        std::min({history.began, upload_time(each), each.history_began.value_or(Time::max())});
    history.last = std::max(history.last, upload_time(each));
    history.backups.push_back(std::move(each));
  }
  for (auto& each : found) all_.push_back(std::move(each.second));
  std::ranges::sort(all_, {},
                    [](const auto& each) { return std::pair(each.last, each.revision()); });
}

const BackupHistory& BackupHistories::of(const StoredBackup& backup) const {
  return *std::ranges::find_if(all_, [&](const BackupHistory& each) {
    return std::ranges::count(each.backups, backup.name, &StoredBackup::name) > 0;
  });
}

std::vector<const BackupHistory*> BackupHistories::related(const BackupHistory& own,
                                                           HistoryRelation relation) const {
  std::vector<const BackupHistory*> found;
  for (const auto& each : all_)
    if (&each != &own && each.cluster == own.cluster && relation_of(each, own) == relation)
      found.push_back(&each);
  return found;
}

std::optional<StoredBackup> BackupHistories::newest_at(const BackupPosition& position) const {
  std::optional<StoredBackup> newest;
  for (const auto& history : all_)
    for (const auto& each : history.backups)
      if (each.verified && each.position.has_quorum && history.cluster == position.cluster &&
          each.position.history == position.history)
        newest = each;
  return newest;
}

std::optional<StoredBackup> BackupHistories::conflict_with(const StoredBackup& newest) const {
  const auto& own = of(newest);
  auto times = upload_times(own);
  if (times.size() > 1) times.pop_back();
  for (const auto* rival : related(own, HistoryRelation::rival))
    if (rival->last >= times.back()) return rival->backups.back();
  return std::nullopt;
}

std::vector<StoredBackup> BackupHistories::surplus(const StoredBackup& newest,
                                                   const Retention& retention) const {
  const auto& own = of(newest);
  std::vector<StoredBackup> inherited;
  for (const auto* each : related(own, HistoryRelation::expired))
    if (each->revision() <= own.revision())
      std::ranges::copy(each->backups, std::back_inserter(inherited));
  for (const auto* each : related(own, HistoryRelation::replaced))
    std::ranges::copy(all_but_newest(each->backups), std::back_inserter(inherited));
  std::ranges::copy(own.backups, std::back_inserter(inherited));
  return surplus_backups(inherited, newest, retention);
}

}  // namespace kcluster
