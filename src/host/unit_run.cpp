#include "host/unit_run.h"

#include <algorithm>

namespace kcluster {

// The time of day may have been set since the start, so that entries of its own count always.
std::vector<std::string> messages_since_start(
    UnitRun run, unsigned lines, const std::function<std::optional<JournalEntry>()>& previous) {
  std::vector<std::string> found;
  bool at_end = true;
  while (found.size() < lines) {
    auto entry = previous();
    if (!entry) break;
    const bool before = entry->time < run.since;
    if (run.invocation.empty() && !before) run.invocation = entry->invocation;
    // journald cannot label the last lines of a process that has exited before it reads them.
    at_end = at_end && entry->invocation.empty();
    if ((at_end && !before) || (entry->invocation == run.invocation && !run.invocation.empty()))
      found.push_back(std::move(entry->message));
    else if (before || run.since == Time())
      break;
  }
  std::reverse(found.begin(), found.end());
  return found;
}

}  // namespace kcluster
