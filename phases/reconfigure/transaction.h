#pragma once

#include "phases/reconfigure/journal.h"
#include "workflow/runner.h"

namespace kcluster {

/// Runs a new change (no phase yet), or continues one from its phase. The journal begins with the
/// first write. A failure rolls back what was done, then passes on.
void run_change(ChangeJournal journal, Runner& runner);

/// What undoes that change, as far as it got. Throws Error (exit usage) if it finished and one of
/// its files was changed since.
ChangeJournal rollback_of(const ChangeJournal& journal, const Files& files);

}  // namespace kcluster
