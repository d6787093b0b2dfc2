#include "workflow/journalled.h"

#include <utility>

#include "kubernetes/paths.h"

namespace kcluster {

void run_journalled(std::span<const Step> steps, Journal journal, Runner& runner,
                    const std::function<void()>& show_result, JournalEnd end) {
  auto& files = runner.ports().files;
  bool begun = false;
  const auto begin = [&](const std::string&) {
    if (std::exchange(begun, true)) return;
    files.remove(paths::reset_hints);  // an interrupted reset left them, for an earlier cluster
    write_journal(journal, files);
  };
  const auto finish = [&] {
    show_result();
    journal.finished = end == JournalEnd::finished;
    write_journal(journal, files);
  };
  runner.run_transaction(steps, {.record = begin, .commit = finish});
}

}  // namespace kcluster
