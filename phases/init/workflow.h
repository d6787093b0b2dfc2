#pragma once
#include <functional>
#include <string>

#include "phases/init/prepare.h"
#include "report/preflight.h"
#include "workflow/runner.h"

namespace kcluster {

/// `kcluster preflight`: runs init's checks and changes nothing.
PreflightReport check_before_init(const InitOptions& options, Runner& runner);
/// Throws Error (exit preflight) if the report has an error.
void require_preflight_passed(const PreflightReport& report);

/// Plans init, or one phase of it ("certs/ca"), and takes the node lock unless it is a dry run.
Prepared begin_init(const InitOptions& options, const std::string& phase, Runner& runner);

/// Runs one phase, without the journal.
void run_init_phase(const Prepared& prepared, const std::string& phase, Runner& runner);

/// Runs all phases with the journal (workflow/journalled.h).
void run_whole_init(const Prepared& prepared, const InitOptions& options, Runner& runner,
                    const std::function<void()>& show_result);

}  // namespace kcluster
