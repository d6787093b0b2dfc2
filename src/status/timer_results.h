#pragma once
#include <optional>
#include <string>

#include "host/clock.h"
#include "host/files.h"

/// systemd forgets a failed run at the next boot, so each of kcluster's timers notes it on disk.
/// A timer's name has no suffix: "kcluster-etcd-backup".
namespace kcluster {

struct TimerFailure {
  Time since;  ///< the first of the runs that have failed in a row
  std::string error;
};

/// The timer whose service this process belongs to; "": none.
std::string timer_of_process(const Files& files);

/// `error` is "" after a success. Nothing is written while the result stays the same.
void note_timer_result(const std::string& timer, const std::string& error, Time now, Files& files);

/// nullopt: its last run succeeded, or the note cannot be read.
std::optional<TimerFailure> timer_failure(const std::string& timer, const Files& files);

}  // namespace kcluster
