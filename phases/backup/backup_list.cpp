#include "phases/backup/backup_list.h"

#include <fmt/format.h>

#include <map>

#include "base/error.h"
#include "base/parallel.h"
#include "base/size_text.h"
#include "host/rfc3339.h"
#include "phases/backup/backup_histories.h"
#include "phases/backup/changes/store.h"
#include "report/columns.h"
#include "report/tokens.h"

namespace kcluster {
namespace {

/// By the backups' names.
std::map<std::string, std::string> history_labels(const BackupHistories& histories) {
  std::map<std::string, std::string> labels;
  for (const auto& history : histories.all())
    for (const auto& each : history.backups) labels[each.name] = history_label(history);
  return labels;
}

std::vector<char> encryption_of(const std::vector<StoredBackup>& all, const BackupStore& store) {
  constexpr std::size_t kReadsAtOnce = 16;
  std::vector<char> are_encrypted(all.size());
  in_parallel(all.size(), kReadsAtOnce,
              [&](std::size_t i) { are_encrypted[i] = store.is_encrypted(all[i]) ? 1 : 0; });
  return are_encrypted;
}

/// The times that --at can reach, one line for each stretch without a gap. `all` is sorted by time.
std::string reachable_times(const std::vector<StoredBackup>& all, const ChangeStore& changes) {
  constexpr Seconds kNoGap{90};
  std::vector<std::pair<Time, Time>> spans;
  std::string gaps;
  for (const auto& each : all) {
    const auto chain = changes.chain_of(each.name);
    if (chain.files.empty()) continue;
    const auto end = chain.end()->time;
    if (spans.empty() || each.taken > spans.back().second + kNoGap)
      spans.emplace_back(each.taken, end);
    spans.back().second = std::max(spans.back().second, end);
    if (chain.has_gap())
      gaps += fmt::format(
          "a file of changes is missing after {}, so the later ones of {} cannot be used\n",
          rfc3339(end), each.name);
  }
  std::string words;
  for (const auto& [from, to] : spans)
    words += fmt::format("--at reaches any time from {} to {}\n", rfc3339(from), rfc3339(to));
  return words + gaps;
}

Json changes_json(const ChangeChain& chain) {
  std::uint64_t bytes = 0;
  for (const auto& each : chain.files) bytes += each.size;
  return {{"time", rfc3339(chain.end()->time)},
          {"revision", chain.end()->to},
          {"bytes", bytes},
          {"hasGap", chain.has_gap()}};
}

}  // namespace

void report_backups(const std::string& location, const S3Options& options, Runner& runner) {
  auto& ports = runner.observed();
  BackupStore store(location, options, runner);
  if (!store.is_remote() && !ports.files.list(store.location()))
    throw Error("there is no directory " + store.location(),
                "specify a directory, or s3://BUCKET/PREFIX", Exit::usage);
  Json list = Json::array();
  Rows rows{{"NAME", "AGE", "SIZE", "ENCRYPTED", "VERIFIED", "HISTORY"}};
  const auto all = store.list();
  auto labels = history_labels(BackupHistories(all));
  const auto yes_no = [](bool value) { return value ? "yes" : "no"; };
  const auto are_encrypted = encryption_of(all, store);
  const ChangeStore changes(store);
  for (std::size_t i = 0; const auto& each : all) {
    const bool encrypted = are_encrypted[i++] != 0;
    list.push_back({{"file", store.location(each.name)},
                    {"taken", rfc3339(each.taken)},
                    {"bytes", each.size},
                    {"encrypted", encrypted},
                    {"verified", each.verified}});
    if (!each.position.cluster.empty())
      list.back().update({{"cluster", each.position.cluster},
                          {"revision", each.position.revision},
                          {"history", labels[each.name]}});
    if (const auto chain = changes.chain_of(each.name); !chain.files.empty())
      list.back()["changes"] = changes_json(chain);
    rows.push_back({each.name,
                    short_span(std::chrono::floor<Seconds>(ports.clock.now() - each.taken)),
                    size_text(static_cast<std::int64_t>(each.size)), yes_no(encrypted),
                    yes_no(each.verified), or_dash(labels[each.name])});
  }
  ports.report.results.push_back({"backups", list,
                                  list.empty() ? "there is no backup in " + store.location() + "\n"
                                               : columns(rows) + reachable_times(all, changes)});
}

}  // namespace kcluster
