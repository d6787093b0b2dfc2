#include "host/await.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "host/timeout_remedy.h"

namespace kcluster {
namespace {

// A part of what was waited so far: what is waited for is seen soon after it has come, and what
// takes long is not asked for all the time.
constexpr Millis kShortestRest{10}, kLongestRest{500};

Millis rest_after(Millis waited) { return std::clamp(waited / 24, kShortestRest, kLongestRest); }

struct Reason {
  std::string text, remedy;
};

std::optional<Reason> ask(const Missing& missing) {
  try {
    if (auto text = missing()) return Reason{std::move(*text), {}};
    return std::nullopt;
  } catch (const Silence& silence) {
    return Reason{silence.what(), silence.remedy};
  }
}

Error timeout_error(const std::string& what, Millis limit, const Reason& reason) {
  return Error(fmt::format("timed out after {} waiting for {}{}{}", in_words(limit), what,
                           reason.text.empty() ? "" : ": ", reason.text),
               reason.remedy.empty() ? kTimeoutRemedy : reason.remedy);
}

}  // namespace

std::string in_words(Millis span) {
  const auto ms = span.count();
  if (ms >= 60000) return fmt::format("{}m{}s", ms / 60000, ms % 60000 / 1000);
  if (ms >= 1000) return fmt::format("{}s", static_cast<double>(ms / 100) / 10);
  return fmt::format("{}ms", ms);
}

std::optional<std::string> try_await(const Clock& clock, const std::string& what, Millis limit,
                                     const Missing& missing) {
  const auto done = attempt([&] { clock.await(what, limit, missing); });
  return done ? std::nullopt : std::optional(done.why);
}

void pause(const Clock& clock, Millis how_long) {
  try_await(clock, "the next attempt", how_long,
            [] { return std::optional<std::string>("retrying in a moment"); });
}

void await_at(const Pace& pace, const Tell& sink, const std::string& what, Millis limit,
              const Missing& missing) {
  const Millis start = pace.passed();
  std::string told;
  for (;;) {
    const auto reason = ask(missing);
    if (!reason) return;
    const Millis waited = pace.passed() - start;
    if (waited >= limit) throw timeout_error(what, limit, *reason);
    if (reason->text != told)
      tell(sink,
           {Event::Kind::waiting, what, reason->text, static_cast<std::uint64_t>(waited.count()),
            static_cast<std::uint64_t>(limit.count())});
    told = reason->text;
    pace.rest(std::min(rest_after(waited), limit - waited));
  }
}

}  // namespace kcluster
