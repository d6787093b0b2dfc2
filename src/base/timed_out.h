#pragma once
#include "base/attempt.h"

namespace kcluster {

/// No answer came in time. Unlike a refused connection it proves nothing: the peer may be busy.
class TimedOut : public Silence {
 public:
  using Silence::Silence;
};

/// An attempt that says whether time ran out.
template <class T>
struct TimedAttempt : Attempt<T> {
  bool late = false;
};

/// As attempt(), for whoever judges by the outcome.
template <class Late = TimedOut, class Look>
auto attempt_in_time(Look&& look) -> TimedAttempt<std::decay_t<std::invoke_result_t<Look>>> {
  bool late = false;
  auto made = attempt([&] {
    try {
      return look();
    } catch (const Late&) {
      late = true;
      throw;
    }
  });
  return {std::move(made), late};
}

}  // namespace kcluster
