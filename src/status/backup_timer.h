#pragma once
#include <optional>
#include <string>

#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"

namespace kcluster {

inline constexpr const char* etcd_backup_timer = "kcluster-etcd-backup";
inline constexpr const char* etcd_changes_timer = "kcluster-etcd-changes";

/// The directory or s3:// URL into which this node's timer writes; nullopt: it has no timer.
std::optional<std::string> backup_timer_place(const Files& files);

struct BackupTimerFault {
  std::string timer, what;
};

/// What is wrong with the timer of `etcd backup --install-timer`: its last run failed or found a
/// conflict, two runs in a row were missed, or no changes have been saved for ten minutes.
/// `what` is "" if it works, or if this node has none.
BackupTimerFault backup_timer_fault(const Files& files, const System& system, Time now);

/// Notes that another history of the cluster uploads to the timer's bucket; "": none does.
void note_backup_conflict(const std::string& text, Files& files);

/// Whether the schedule's first run after that time is still to come. False if systemd cannot say.
bool is_next_run_ahead(const std::string& schedule, Time since, const System& system);

}  // namespace kcluster
