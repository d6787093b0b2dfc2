#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/report.h"
#include "machines/executor/executor.h"
#include "phases/overview/report/audit.h"
#include "plan/reset/plan.h"
#include "status/verdict.h"
#include "workflow/runner.h"

namespace kcluster {

/// One table with the answers of all machines of a file. Those that failed are in it, too.
struct Overview {
  Report report;
  std::optional<Error> error = {};             ///< to be thrown once the table is shown
  std::optional<ClusterVerdict> verdict = {};  ///< of `status`, with the machines that have failed
};

/// `file_name` is for the remedy.
Overview status_overview(const std::string& file_name, const MachinesFile& file, Fleet& fleet,
                         Runner& runner);
Overview doctor_overview(const MachinesFile& file, Fleet& fleet, Runner& runner);
Overview expiration_overview(std::optional<unsigned> warn_days, const MachinesFile& file,
                             Fleet& fleet);
/// To that overview: the cluster's entries in the user's kubeconfig, if they expire soon.
void add_saved_kubeconfigs(std::optional<unsigned> warn_days, const MachinesFile& file,
                           Fleet& fleet, const Ports& ports, Overview& overview);
/// `fail_on` is "", "fail" or "warning", as for one node.
Overview audit_overview(AuditShown shown, const std::string& fail_on, const MachinesFile& file,
                        Fleet& fleet);
/// How each node differs from the cluster's stored configuration.
Overview drift_overview(const MachinesFile& file, Fleet& fleet);
/// Runs a program on every machine, without a shell. Each gets `run` into its history.
Overview exec_overview(std::vector<std::string> argv, const HistoryEntry& run,
                       const MachinesFile& file, Fleet& fleet);
/// Who has run what, with -f or on a node.
Overview history_overview(const MachinesFile& file, Fleet& fleet);
/// Deletes the cluster on every machine. The fleet has to be locked.
Overview reset_all(const ResetChoices& choices, const MachinesFile& file, Executor& executor);

}  // namespace kcluster
