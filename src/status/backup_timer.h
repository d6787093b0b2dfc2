#pragma once
#include <string>

#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"

namespace kcluster {

inline constexpr const char* etcd_backup_timer = "kcluster-etcd-backup";

/// Why the timer of `etcd backup --install-timer` gives no backups: its last run failed, or two
/// runs in a row were missed. "": it works, or this node has none.
std::string backup_timer_fault(const Files& files, const System& system, Time now);

/// Whether the schedule's first run after that time is still to come. False if systemd cannot say.
bool is_next_run_ahead(const std::string& schedule, Time since, const System& system);

}  // namespace kcluster
