#include "tests/fleet/simulator/clock.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <thread>

#include "host/await.h"
#include "host/memory_time.h"

namespace kcluster::simulated {
namespace {

/// Only the kernel knows this of the threads that kcluster itself has started.
bool is_another_thread_busy() {
  for (const auto& task : std::filesystem::directory_iterator("/proc/self/task")) {
    if (task.path().filename() == std::to_string(::gettid())) continue;
    std::string stat;
    std::getline(std::ifstream(task.path() / "stat"), stat);
    if (stat.find(") S ") == std::string::npos) return true;
  }
  return false;
}

}  // namespace

Time SharedClock::now() const { return memory_time(); }

void SharedClock::sleep(Millis span) const {
  std::unique_lock held(mutex_);
  const auto alarm = alarms_.insert(now() + span);
  for (;;) {
    woken_.wait(held, [&] { return alarm == alarms_.begin() || now() >= *alarm; });
    if (now() >= *alarm) break;
    held.unlock();
    while (is_another_thread_busy()) std::this_thread::sleep_for(std::chrono::microseconds(300));
    held.lock();
    memory_time(*alarms_.begin());
    woken_.notify_all();
  }
  alarms_.erase(alarm);
  woken_.notify_all();
}

/// It polls less often than a real clock, so that a timeout costs little.
void SharedClock::await(const std::string& what, Millis limit, const Missing& missing) const {
  if (on_wait) on_wait(what);
  const auto start = now();
  const auto passed = [&] { return std::chrono::duration_cast<Millis>(now() - start); };
  const auto rest = [&](Millis) {
    sleep(std::min(std::max<Millis>(Seconds(1), passed() / 2), limit - passed()));
  };
  await_at({passed, rest}, {}, what, limit, missing);
}

}  // namespace kcluster::simulated
