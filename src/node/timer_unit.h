#pragma once
#include <string>
#include <vector>

#include "base/event.h"
#include "base/report.h"
#include "host/files.h"
#include "host/system.h"
#include "kubernetes/services.h"
#include "status/backup_timer.h"

namespace kcluster {

/// A systemd timer of kcluster's and the service that it starts.
struct TimerUnit {
  std::string name;            ///< "kcluster-etcd-backup": both units' name
  std::string service, timer;  ///< their texts
  std::string without;         ///< what to do where systemd does not drive the node
};

/// Writes both units, enables and starts the timer, and enables a service that wants it ([Install]);
/// warns where systemd does not drive the node.
void install_timer(const TimerUnit& unit, Files& files, System& system, const Tell& sink);
/// The same for a service that keeps running. It is restarted if its text has changed. A timer of
/// its name is removed.
void install_service(const std::string& name, const std::string& text, const std::string& without,
                     Files& files, System& system, const Tell& sink);
/// For a service that a restart would interrupt: writes its unit, has systemd read it, enables it,
/// and starts it unless it runs. Where needrestart is installed, that gets an exception for it.
/// Returns whether it was running.
bool keep_service_running(const std::string& service, const std::string& text, Files& files,
                          System& system);
/// Stops and disables such a service, and removes its unit and that exception.
void remove_service(const std::string& service, Files& files, System& system);
/// "timer", for one that runs this command line on that schedule.
Result timer_result(const std::string& name, const std::string& schedule,
                    const std::vector<std::string>& command);
/// Disables what is there of them, stops the timer, and removes both.
void remove_timer(const std::string& name, Files& files, System& system);
/// All that users asked for: the node leaves the cluster that they served.
void remove_timers(Files& files, System& system);

}  // namespace kcluster
