#include "phases/backup/backup_changes.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "phases/backup/backup_histories.h"
#include "phases/backup/backup_store.h"
#include "phases/backup/plan/fleet.h"
#include "phases/backup/remote_backup.h"
#include "phases/backup/store_access.h"
#include "plan/backup_timer_argument.h"
#include "s3/access.h"
#include "s3/no_credentials.h"

namespace kcluster {
namespace {

std::string timer_argument(const BackupTimerState& state, const std::string& after) {
  return backup_timer_argument(state.service, after).value_or("none");
}

std::vector<std::string> changed_arguments(const BackupTimerState& before,
                                           const BackupTimerState& after) {
  constexpr std::pair<const char*, const char*> kSettings[] = {{"destination", "backup"},
                                                               {"endpoint", "--s3-endpoint"},
                                                               {"keep", "--keep"},
                                                               {"keepFor", "--keep-for"}};
  std::vector<std::string> changes;
  for (const auto& [name, word] : kSettings)
    if (const auto from = timer_argument(before, word), to = timer_argument(after, word);
        from != to)
      changes.push_back(fmt::format("{} from {} to {}", name, from, to));
  return changes;
}

std::string timer_changes(const BackupTimerState& before, const BackupTimerState& after,
                          const BackupSchedule& backup, const Ports& here) {
  const auto is_new = [&](const char* name) {
    return after.checksums.contains(name) &&
           (!before.checksums.contains(name) ||
            before.checksums.at(name) != after.checksums.at(name));
  };
  std::vector<std::string> changes;
  if (!before.timer.empty()) changes = changed_arguments(before, after);
  if (keeps_changes(before.service) != keeps_changes(after.service))
    changes.emplace_back(keeps_changes(after.service) ? "etcd's changes are saved every minute"
                                                      : "etcd's changes are no longer saved");
  const bool was_encrypted = timer_argument(before, "--encrypt") != "none";
  if (was_encrypted && !backup.encrypts()) changes.emplace_back("no longer encrypted");
  if (was_encrypted && is_new("key"))
    changes.emplace_back("another key, so keep the old one for older backups");
  if (is_new("credentials")) changes.push_back("with " + store_access(backup.store, here).source);
  return join(changes, "; ");
}

bool differs_in(const BackupTimerState& before, const BackupTimerState& after,
                std::initializer_list<const char*> words) {
  return std::ranges::any_of(words, [&](const char* word) {
    return timer_argument(before, word) != timer_argument(after, word);
  });
}

std::vector<StoredBackup> backups_on(const std::string& directory, Remote& remote) {
  std::vector<StoredBackup> all;
  for (const auto& name : remote.list(directory))
    if (auto backup = parse_backup_name(name)) all.push_back(*std::move(backup));
  return all;
}

/// The next backup is taken to be like the last one. `all` is sorted by time.
std::vector<StoredBackup> deleted_by_next(std::vector<StoredBackup> all,
                                          const BackupSchedule& backup, Time now) {
  if (all.empty()) return {};
  auto next = all.back();
  next.name = "next";
  next.taken = now;
  next.stored = now;
  all.push_back(next);
  const Retention retention{backup.keep, backup.keep_for};
  return backup.destination.empty() ? surplus_backups(all, next, retention)
                                    : BackupHistories(all).surplus(next, retention);
}

std::string deletion_text(const std::vector<StoredBackup>& deleted) {
  if (deleted.empty()) return "the next backup deletes none";
  const auto [oldest, newest] = std::ranges::minmax(deleted, {}, &StoredBackup::taken);
  if (deleted.size() == 1) return "the next backup deletes that of " + rfc3339(oldest.taken);
  return fmt::format("the next backup deletes {} backups, from {} to {}", deleted.size(),
                     rfc3339(oldest.taken), rfc3339(newest.taken));
}

}  // namespace

void survey_retention(const MachinesFile& file, Fleet& fleet, Runner& runner, Survey& survey) {
  std::optional<BackupStore> bucket;
  for (auto& machine : survey.machines) {
    if (!machine.retention_changes) continue;
    const auto& backup = file.backup.value();
    const auto all = attempt([&] {
      if (backup.destination.empty()) return backups_on(backup.directory, fleet.at(machine.spec));
      if (!bucket) bucket.emplace(backup.destination, backup.store, runner);
      return bucket->list();
    });
    machine.backup_changes +=
        "; " + (all ? deletion_text(deleted_by_next(*all, backup, runner.observed().clock.now()))
                    : "it is unknown which backups that deletes: " + all.why);
  }
}

void survey_backup_timers(const MachinesFile& file, const Ports& here, const Fleet& fleet,
                          Survey& survey) {
  if (!file.backup) return;
  const auto lacks_timer = [](const SeenMachine& each) {
    return each.spec.control_plane && !has_backup_timer(each);
  };
  BackupTimerPlan plan;
  try {
    plan = plan_file_backups(file, here);
  } catch (const NoCredentials& error) {
    if (std::ranges::any_of(survey.machines, lacks_timer)) throw;
    return fleet.warn(
        survey.leader,
        fmt::format("the backup timers stay as they are, and were not compared with the file: {}",
                    error.what()));
  }
  for (auto& machine : survey.machines) {
    if (!machine.spec.control_plane || !machine.facts) continue;
    if (file.backup->is_implied && has_backup_timer(machine)) continue;
    const auto before =
        has_backup_timer(machine) ? machine.facts->backup_timer : BackupTimerState();
    const auto after = planned_timer_state(plan, machine.facts->program, file.backup->schedule);
    machine.backup_due = before != after;
    machine.backup_changes = timer_changes(before, after, *file.backup, here);
    machine.retention_changes =
        !before.timer.empty() && differs_in(before, after, {"--keep", "--keep-for"});
    machine.backup_untested = differs_in(before, after, {"backup", "--s3-endpoint", "--encrypt"}) ||
                              before.checksums != after.checksums ||
                              (keeps_changes(after.service) && !keeps_changes(before.service));
  }
}

}  // namespace kcluster
