#pragma once
#include <functional>
#include <memory>
#include <string>

#include "base/timed_out.h"
#include "etcd/health.h"
#include "host/clock.h"
#include "http/http.h"

namespace kcluster {

/// How long a look may take as a whole, from when this was made.
class TimeLeft {
 public:
  TimeLeft(const Clock& clock, Millis whole)
      : clock_(clock), begun_(clock.now()), end_(begun_ + whole) {}

  /// Never nothing: who asks last is given a moment, also when the time of day was set meanwhile.
  Millis left() const;
  Millis passed() const { return std::chrono::duration_cast<Millis>(clock_.now() - begun_); }
  /// Rests a second; false: there is no time for that.
  bool rest() const;

 private:
  const Clock& clock_;
  Time begun_, end_;
};

/// "not answered in 0.8 s"
std::string not_answered_in(Millis limit);

/// A peer whose every request may take what is left. What does not come by then is TimedOut, with
/// not_answered_in() as its words. For one thread.
std::shared_ptr<Http> http_within(
    const TimeLeft& time, const Endpoint& endpoint,
    const std::function<std::shared_ptr<Http>(const Endpoint&)>& dial);

/// look_at_health() within that time, again while a failure may pass: an election, or a member that
/// has just started, is over in some seconds.
TimedAttempt<EtcdHealth> settled_health(
    const TimeLeft& time, const std::function<std::shared_ptr<const Etcd>(Millis)>& open);

/// Asks until the answer is good, up to four times within some seconds: what has failed once may
/// only be starting, or busy.
template <class Ask, class Good>
auto ask_again(const TimeLeft& time, const Ask& ask, const Good& good) {
  constexpr unsigned kTimes = 4;
  auto answer = ask();
  for (unsigned times = 1; times < kTimes && !good(answer) && time.rest(); ++times) answer = ask();
  return answer;
}

}  // namespace kcluster
