#include "phases/backup/changes/moment.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <ctime>

#include "base/error.h"
#include "base/unix_time.h"
#include "config/duration.h"
#include "host/rfc3339.h"

namespace kcluster {
namespace {

constexpr std::string_view kRevisionPrefix = "revision=";

/// A time of day means its last occurrence.
std::optional<Time> parse_local_time(const std::string& text, Time now) {
  const auto seconds = std::chrono::system_clock::to_time_t(now);
  for (const std::string_view format : {"%Y-%m-%d %H:%M:%S", "%Y-%m-%dT%H:%M:%S", "%Y-%m-%d %H:%M",
                                        "%Y-%m-%dT%H:%M", "%H:%M:%S", "%H:%M"}) {
    std::tm parts{};
    localtime_r(&seconds, &parts);
    parts.tm_sec = 0;
    const char* rest = strptime(text.c_str(), format.data(), &parts);
    if (rest == nullptr || *rest != '\0') continue;
    parts.tm_isdst = -1;
    auto day_before = parts;
    --day_before.tm_mday;
    const auto time = unix_time(std::mktime(&parts));
    return time > now && format.starts_with("%H") ? unix_time(std::mktime(&day_before)) : time;
  }
  return std::nullopt;
}

std::optional<Time> parse_any_time(const std::string& text, Time now) {
  if (const auto age = parse_retention(text)) return std::chrono::floor<Seconds>(now) - *age;
  const auto exact = parse_time(text);
  return exact ? exact : parse_local_time(text, now);
}

Time reach_of(const StoredBackup& backup, const ChangeStore& changes) {
  const auto chain = changes.chain_of(backup.name);
  return chain.files.empty() ? backup.taken : chain.end()->time;
}

bool leads_to(const PointInTime& moment, const StoredBackup& backup, const ChangeStore& changes) {
  const auto chain = changes.chain_of(backup.name);
  if (moment.revision)
    return chain.files.empty() ? backup.position.revision == *moment.revision
                               : chain.files.front().from - 1 <= *moment.revision &&
                                     *moment.revision <= chain.end()->to;
  const auto slack = chain.has_gap() ? Seconds(0) : kSaveInterval;
  return backup.taken <= *moment.time && *moment.time <= reach_of(backup, changes) + slack;
}

/// A backup that somebody has taken by hand has no changes, so an older one may reach further.
void put_furthest_first(std::vector<StoredBackup>& candidates, const ChangeStore& changes) {
  const auto newest = candidates.front();
  auto best = candidates.begin();
  for (auto each = best; each != candidates.end(); ++each) {
    const auto chain = changes.chain_of(each->name);
    if (!chain.files.empty() && each->position.history == newest.position.history &&
        chain.end()->to >= newest.position.revision && chain.end()->time > reach_of(*best, changes))
      best = each;
  }
  std::rotate(candidates.begin(), best, best + 1);
}

Error unreachable_moment(const PointInTime& moment, std::vector<StoredBackup> all,
                         const ChangeStore& changes) {
  Error error("no backup and its changes reach " + moment.text(),
              "choose one of these times with --at, or --at latest", Exit::usage);
  std::ranges::sort(all, {}, &StoredBackup::taken);
  for (const auto& each : all) {
    const auto chain = changes.chain_of(each.name);
    auto span = rfc3339(each.taken);
    if (!chain.files.empty()) span += " to " + rfc3339(chain.end()->time);
    if (chain.has_gap()) span += "; then a file of changes is missing";
    error.findings.push_back({Finding::Weight::warning, each.name, "", span, ""});
  }
  return error;
}

}  // namespace

std::string PointInTime::text() const {
  if (revision) return fmt::format("{}{}", kRevisionPrefix, *revision);
  return time ? rfc3339(*time) : "latest";
}

PointInTime parse_moment(const std::string& text, Time now) {
  if (text == "latest") return {};
  if (text.starts_with(kRevisionPrefix)) {
    std::int64_t revision = 0;
    std::from_chars(text.data() + kRevisionPrefix.size(), text.data() + text.size(), revision);
    if (const PointInTime moment{{}, revision}; revision > 0 && moment.text() == text)
      return moment;
  }
  const auto time = parse_any_time(text, now);
  if (!time)
    throw Error("invalid time \"" + text + "\" in --at",
                "use an age such as 20m, a time such as 14:30, \"2027-01-09 14:30\" or "
                "2027-01-09T14:30:00Z, or latest",
                Exit::usage);
  if (*time > now + kSaveInterval)
    throw Error(fmt::format("--at {} is in the future; it is {} now", rfc3339(*time), rfc3339(now)),
                "a time without a zone is in this computer's; for the last saved state, use "
                "--at latest",
                Exit::usage);
  return {time};
}

std::vector<StoredBackup> backups_for(const PointInTime& moment,
                                      std::vector<StoredBackup> candidates,
                                      const ChangeStore& changes) {
  if (moment.is_latest()) {
    put_furthest_first(candidates, changes);
    return candidates;
  }
  auto leading = candidates;
  std::erase_if(leading, [&](const auto& each) { return !leads_to(moment, each, changes); });
  if (leading.empty()) throw unreachable_moment(moment, std::move(candidates), changes);
  if (moment.time)
    std::ranges::stable_sort(leading, std::greater(), [&](const StoredBackup& each) {
      return std::min(reach_of(each, changes), *moment.time);
    });
  return leading;
}

}  // namespace kcluster
