#pragma once
#include <functional>
#include <stop_token>

#include "phases/reconfigure/journal.h"
#include "workflow/ports.h"

namespace kcluster {

/// What a transaction needs of the command that runs it.
struct ChangeHooks {
  std::function<std::stop_token()> stop = [] { return std::stop_token(); };
  std::function<void()> rearm = [] {};  ///< after a stop, so that the rollback can run
  /// Around the restart of static pods (phases/cluster_turn.h).
  std::function<void()> take_turn = [] {}, release_turn = [] {};
};

/// Runs a new change (no phase yet), or continues one from its phase. The journal begins with the
/// first write. A failure rolls back what was done, then passes on.
void run_change(ChangeJournal journal, Ports& ports, const ChangeHooks& hooks);

/// What undoes that change, as far as it got. Throws Error (exit usage) if it finished and one of
/// its files was changed since.
ChangeJournal rollback_of(const ChangeJournal& journal, const Files& files);

}  // namespace kcluster
