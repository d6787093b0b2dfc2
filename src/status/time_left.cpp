#include "status/time_left.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace kcluster {
namespace {

constexpr Millis kLeast{200}, kRest{1000};
constexpr Millis kStep{100};  // less is no reason to give up a connection

bool settled(const TimedAttempt<EtcdHealth>& seen) {
  if (!seen) return seen.late;
  const auto quorum = seen->quorum();
  return quorum.margin() >= 0 || quorum.unsure();
}

class HttpWithin : public Http {
 public:
  HttpWithin(const TimeLeft& time, Endpoint endpoint,
             std::function<std::shared_ptr<Http>(const Endpoint&)> dial)
      : time_(time), endpoint_(std::move(endpoint)), dial_(std::move(dial)) {}

  Response get(const std::string& path) const override {
    return in_time([&](Http& peer) { return peer.get(path); });
  }
  Response send(const Request& request) override {
    return in_time([&](Http& peer) { return peer.send(request); });
  }

 private:
  template <class Call>
  Response in_time(const Call& call) const {
    const auto left = time_.left(), begun = time_.passed();
    if (!peer_ || endpoint_.timeout > left + kStep) {
      endpoint_.timeout = left;
      peer_ = dial_(endpoint_);
    }
    try {
      return call(*peer_);
    } catch (const TimedOut& late) {
      const auto took = time_.passed() - begun;  // a connection has a limit of its own
      throw TimedOut(not_answered_in(took > Millis(0) ? took : left), late.remedy);
    }
  }

  const TimeLeft time_;
  mutable Endpoint endpoint_;
  std::function<std::shared_ptr<Http>(const Endpoint&)> dial_;
  mutable std::shared_ptr<Http> peer_;
};

}  // namespace

Millis TimeLeft::left() const {
  const auto steps =
      std::chrono::ceil<std::chrono::duration<std::int64_t, std::deci>>(end_ - clock_.now());
  return std::max(Millis(steps), kLeast);
}

bool TimeLeft::rest() const {
  if (left() <= kRest + kLeast) return false;
  attempt([&] {  // a wait for nothing, by the clock's pace; an empty reason is not told
    clock_.await("the next check", kRest, [] { return std::optional<std::string>(""); });
    return true;
  });
  return true;
}

std::string not_answered_in(Millis limit) {
  return fmt::format("no response in {:g} s",
                     std::round(static_cast<double>(limit.count()) / 100) / 10);
}

std::shared_ptr<Http> http_within(
    const TimeLeft& time, const Endpoint& endpoint,
    const std::function<std::shared_ptr<Http>(const Endpoint&)>& dial) {
  return std::make_shared<HttpWithin>(time, endpoint, dial);
}

TimedAttempt<EtcdHealth> settled_health(
    const TimeLeft& time, const std::function<std::shared_ptr<const Etcd>(Millis)>& open) {
  Millis limit{0};
  std::shared_ptr<const Etcd> etcd;
  const NextEtcd next = [&] {
    const auto left = time.left();
    if (!etcd || limit > left + kStep) {
      limit = left;
      etcd = open(left);
    }
    return etcd;
  };
  return ask_again(
      time, [&] { return attempt_in_time([&] { return look_at_health(next); }); }, settled);
}

}  // namespace kcluster
