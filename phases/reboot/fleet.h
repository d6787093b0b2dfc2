#pragma once
#include "machines/executor/executor.h"
#include "phases/reboot/plan/fleet.h"

namespace kcluster {

/// `kcluster reboot`. Repeated within a day of an interruption, it skips the machines that are
/// done.
void reboot_machines(RebootOptions options, Executor& executor, Members& members);

/// A reboot leaves no state but a node that works again, and with --if-needed no need for another.
std::vector<DueStep> due_reboots(const RebootOptions& options,
                                 const std::set<std::string>& left_out, Members& now);

/// The actions whose output has true at that place.
std::size_t count_performed(const Survey& survey, const char* key);
/// A run's last words, which begin with `before`. The reboot of its own machine follows, if it is
/// due.
void report_reboots(const std::string& before, const std::string& own_machine, Members& members);

}  // namespace kcluster
