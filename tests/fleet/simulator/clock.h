#pragma once
#include <condition_variable>
#include <mutex>
#include <set>

#include "host/clock.h"

namespace kcluster::simulated {

/// The time of all machines, and of their files. It jumps ahead only while no thread has work, so
/// a wait for another machine never times out just because that one was not scheduled.
class SharedClock : public Clock {
 public:
  Time now() const override;
  void await(const std::string& what, Millis limit, const Missing& missing) const override;
  void sleep(Millis span) const;

  /// Called when any process begins to wait, before its first look.
  std::function<void(const std::string& what)> on_wait;

 private:
  mutable std::mutex mutex_;
  mutable std::condition_variable woken_;
  mutable std::multiset<Time> alarms_;
};

}  // namespace kcluster::simulated
