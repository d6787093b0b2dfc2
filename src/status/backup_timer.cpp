#include "status/backup_timer.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "base/attempt.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kubernetes/paths.h"
#include "plan/backup_timer_argument.h"
#include "status/last_backup.h"
#include "status/saved_changes.h"
#include "status/timer_results.h"

namespace kcluster {
namespace {

constexpr std::chrono::hours kGrace{1};         // a run starts late by design, and takes its time
constexpr std::chrono::minutes kAfterBoot{15};  // the timer makes up for missed runs meanwhile
constexpr unsigned kJournalLines = 20;

Path conflict_note() { return Path(paths::state) / "backup-conflict"; }

/// The journal knows of a run that was killed, or that an earlier release has made.
std::string last_error(const std::string& timer, const Files& files, const System& system) {
  if (const auto noted = timer_failure(timer, files)) return ": " + noted->error;
  const auto lines = attempt([&] { return system.journal(timer + ".service", kJournalLines); });
  std::string found;
  for (const auto& line : lines.value.value_or(std::vector<std::string>{}))
    if (const auto at = line.find("error: "); at != line.npos) found = line.substr(at + 5);
  return found;
}

bool has_just_booted(const Files& files) {
  const auto text = files.read("/proc/uptime").value_or("");
  std::int64_t seconds = 0;
  std::from_chars(text.data(), text.data() + text.size(), seconds);
  return Seconds(seconds) < kAfterBoot;
}

std::string schedule_in(const std::string& timer) {
  constexpr std::string_view kKey = "OnCalendar=";
  for (const auto& line : split(timer, '\n'))
    if (line.starts_with(kKey)) return line.substr(kKey.size());
  return {};
}

/// systemd prints how far each run is from now: "2 days ago", and "5h left" or "in 5h".
std::vector<std::string> runs_after(const std::string& schedule, Time since, int count,
                                    const System& system) {
  const auto base = std::chrono::floor<Seconds>(since.time_since_epoch()).count();
  const auto runs =
      system.ask({"systemd-analyze", "calendar", fmt::format("--iterations={}", count),
                  fmt::format("--base-time=@{}", base), "--", schedule});
  return split(runs.out, '\n');
}

bool has_missed_two_runs(const std::string& schedule, Time since, const System& system) {
  return std::ranges::count_if(runs_after(schedule, since, 2, system),
                               [](const std::string& line) { return line.ends_with(" ago"); }) == 2;
}

std::string fault_of_backups(const Files& files, const System& system, Time now) {
  const std::string name = etcd_backup_timer;
  const auto unit = Path(paths::systemd_units) / (name + ".timer");
  const auto installed = files.look(unit);
  if (!installed || system.unit_file_state(name + ".timer") != "enabled") return {};
  const auto last = attempt([&] { return last_backup(files); }).value.value_or(std::nullopt);
  const auto good = last ? "the last good backup is from " + rfc3339(last->taken)
                         : "there has been no good backup on this node";
  if (timer_failure(name, files) ||
      system.ask({"systemctl", "is-failed", "--quiet", name + ".service"}).exit == 0)
    return "the last scheduled backup failed" + last_error(name, files, system) + "; " + good;
  const auto since = std::max(installed->modified, last ? last->taken : Time()) + kGrace;
  const auto schedule = schedule_in(files.read(unit).value_or(""));
  if (since > now || has_just_booted(files) || !has_missed_two_runs(schedule, since, system))
    return attempt([&] { return files.read(conflict_note()).value_or(""); }).value.value_or("");
  return "backups are scheduled " + schedule + ", but " + good;
}

std::string fault_of_changes(const Files& files, const System& system, Time now) {
  constexpr std::chrono::minutes kLongestPause{10};  // etcd keeps its history no longer
  const std::string name = etcd_changes_timer;
  const auto installed = files.look(Path(paths::systemd_units) / (name + ".timer"));
  if (!installed || system.unit_file_state(name + ".timer") != "enabled") return {};
  if (system.facts().uid != 0 || has_just_booted(files)) return {};  // only root can read the note
  const auto note = saved_changes(files).value_or(SavedChanges());
  if (now - std::max({installed->modified, note.reached.value_or(Time()), note.postponed}) <
      kLongestPause)
    return {};
  return "etcd's changes have not been saved" +
         (note.reached ? " since " + rfc3339(*note.reached) : "") + last_error(name, files, system);
}

}  // namespace

std::optional<std::string> backup_timer_place(const Files& files) {
  const auto service = Path(paths::systemd_units) / (std::string(etcd_backup_timer) + ".service");
  return backup_timer_argument(files.read(service).value_or(""), "backup");
}

bool is_next_run_ahead(const std::string& schedule, Time since, const System& system) {
  return std::ranges::any_of(runs_after(schedule, since, 1, system), [](const std::string& line) {
    return line.ends_with(" left") || line.find(": in ") != line.npos;
  });
}

void note_backup_conflict(const std::string& text, Files& files) {
  if (!text.empty())
    files.write(conflict_note(), text, {0600});
  else if (files.look(conflict_note()))
    files.remove(conflict_note());
}

BackupTimerFault backup_timer_fault(const Files& files, const System& system, Time now) {
  if (auto fault = fault_of_backups(files, system, now); !fault.empty())
    return {etcd_backup_timer, std::move(fault)};
  return {etcd_changes_timer, fault_of_changes(files, system, now)};
}

}  // namespace kcluster
