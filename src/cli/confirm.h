#pragma once
#include <stop_token>
#include <string>

#include "cli/session.h"
#include "workflow/confirm.h"
#include "workflow/runner.h"

namespace kcluster {

/// Asks on standard output, takes y or yes (in any case) from standard input. Throws Error for any
/// other answer, also for none; `flag` is what answers it beforehand.
void confirm(const std::string& question, const std::string& flag, const std::stop_token& stop);

/// Asks with confirm(), unless `answered` says that the flag was given.
Confirm prompt_unless(bool answered, std::string flag, Runner& runner);

/// For commands that show their plan before they ask; `yes` is --yes.
Approve plan_approval(bool yes, const Globals& globals, Runner& runner);

}  // namespace kcluster
