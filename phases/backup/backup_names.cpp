#include "phases/backup/backup_names.h"

#include <fmt/format.h>

#include <charconv>

#include "base/text.h"
#include "host/rfc3339.h"

namespace kcluster {
namespace {

constexpr std::size_t kClusterDigits = 12, kStampSize = 16;

/// Of what stands between a name's beginning and its end. Lenient: the caller compares the name
/// with the one that these values give.
std::optional<StoredBackup> read_middle(const std::string& middle) {
  const auto parts = split(middle, '-');
  const auto taken = parse_time_stamp(parts.front());
  if (!taken) return std::nullopt;
  StoredBackup backup{.taken = *taken};
  if (parts.size() != 3) return backup;
  backup.position.cluster = short_cluster_id(parts[1]);
  std::from_chars(parts[2].data(), parts[2].data() + parts[2].size(), backup.position.revision);
  return backup;
}

bool is_temp_of_backup(const std::string& name) {
  constexpr std::string_view kEnd = ".kcluster";
  return name.size() > kEnd.size() && name.starts_with('.') && name.ends_with(kEnd) &&
         parse_backup_name(name.substr(1, name.size() - 1 - kEnd.size()));
}

}  // namespace

std::string short_cluster_id(std::string id) {
  std::erase_if(id, [](char c) { return (c < '0' || c > '9') && (c < 'a' || c > 'f'); });
  if (!id.empty()) id.resize(kClusterDigits, '0');
  return id;
}

std::string time_stamp(Time now) {
  auto stamp = rfc3339(now);  // 2026-11-21T20:00:00Z
  std::erase_if(stamp, [](char c) { return c == '-' || c == ':'; });
  return stamp;
}

std::optional<Time> parse_time_stamp(const std::string& stamp) {
  if (stamp.size() != kStampSize) return std::nullopt;
  return parse_time(fmt::format("{}-{}-{}:{}:{}", stamp.substr(0, 4), stamp.substr(4, 2),
                                stamp.substr(6, 5), stamp.substr(11, 2), stamp.substr(13)));
}

std::string backup_name(const BackupNames& names, Time now, const BackupPosition& position) {
  const auto where =
      position.cluster.empty() ? "" : fmt::format("-{}-{}", position.cluster, position.revision);
  return fmt::format("{}{}{}{}", names.begin, time_stamp(now), where, names.end);
}

bool has_backup_ending(const std::string& name) {
  constexpr const char* kEndings[] = {".db",   ".tar",      ".gz",     ".tgz",
                                      ".snap", ".snapshot", ".sealed", ".age"};
  return std::ranges::any_of(kEndings, [&](const char* each) { return name.ends_with(each); });
}

std::optional<StoredBackup> parse_backup_name(const std::string& name, const BackupNames& kind) {
  const auto around = kind.begin.size() + kind.end.size();
  if (name.size() < around) return std::nullopt;
  auto backup = read_middle(name.substr(kind.begin.size(), name.size() - around));
  if (!backup || backup_name(kind, backup->taken, backup->position) != name) return std::nullopt;
  backup->name = name;
  backup->kind = kind;
  return backup;
}

std::optional<StoredBackup> parse_backup_name(const std::string& name) {
  for (const auto& kind : {archive_names, sealed_names, age_names, snapshot_names})
    if (auto backup = parse_backup_name(name, kind)) return backup;
  return std::nullopt;
}

std::string marker_name(const StoredBackup& backup) {
  return fmt::format("{}_{}_{}{}", backup.name, backup.position.history,
                     backup.history_began ? time_stamp(*backup.history_began) : "first",
                     backup.position.has_quorum ? "" : "_no-quorum");
}

std::optional<StoredBackup> parse_marker_name(const std::string& name) {
  const auto parts = split(name, '_');
  auto backup = parse_backup_name(parts.front());
  if (!backup || parts.size() < 3) return std::nullopt;
  backup->position.history = short_cluster_id(parts[1]);
  backup->position.has_quorum = parts.size() == 3;
  if (const auto began = read_middle(parts[2])) backup->history_began = began->taken;
  return marker_name(*backup) == name ? backup : std::nullopt;
}

std::vector<StoredBackup> surplus_backups(const std::vector<StoredBackup>& all,
                                          const StoredBackup& newest, const Retention& retention) {
  std::vector<StoredBackup> surplus;
  if (!retention.is_set()) return surplus;
  std::size_t newer = 1;
  for (auto each = all.rbegin(); each != all.rend(); ++each) {
    if (each->name == newest.name || each->kind != newest.kind ||
        each->position.cluster != newest.position.cluster)
      continue;
    const auto age = newest.taken - each->taken;
    const bool counted = newer < retention.keep;
    const bool young = (retention.keep_for > Seconds(0) && age < retention.keep_for) ||
                       (!each->verified && age < std::chrono::days(1));
    if (!counted && !young) surplus.insert(surplus.begin(), *each);
    if (each->verified && !each->is_extra) ++newer;
  }
  return surplus;
}

std::vector<Path> clear_left_backups(const Path& folder, Files& files) {
  std::vector<Path> gone;
  for (const auto& name : files.list(folder).value_or(std::vector<std::string>{}))
    if (is_temp_of_backup(name) && files.remove_left(folder / name)) gone.push_back(folder / name);
  return gone;
}

}  // namespace kcluster
