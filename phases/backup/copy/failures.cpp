#include "phases/backup/copy/failures.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/text.h"

namespace kcluster {

bool reports_timeout(std::string_view message) {
  constexpr std::array kPhrases{"timed out", "deadline exceeded", "context canceled"};
  const auto text = lower(message);
  return std::ranges::any_of(
      kPhrases, [&](const char* phrase) { return text.find(phrase) != std::string::npos; });
}

void throw_program_ended(const std::string& program, const Outcome& outcome,
                         const std::string& last_words, const std::string& remedy) {
  constexpr int kCannotRun = 126, kKilled = 128 + 9;
  if (outcome.exit == kKilled)
    throw CopyStopped("the copy's " + program + " was killed, probably for lack of memory",
                      "use a control plane that has more memory, or free some");
  const auto what = fmt::format("the copy's {} has stopped with exit code {}: {}", program,
                                outcome.exit, last_words);
  if (reports_timeout(last_words))
    throw CopyStopped(what, "run the command again when this node is less busy");
  if (lower(last_words).find("no space left on device") != std::string::npos)
    throw CopyStopped(what, "free some disk space, and run the command again");
  if (outcome.exit == 0 || outcome.exit >= kCannotRun) throw CopyStopped(what);
  throw CopyFailed(what, remedy);
}

}  // namespace kcluster
