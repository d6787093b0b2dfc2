#pragma once
#include <pthread.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <functional>
#include <mutex>
#include <optional>
#include <stop_token>
#include <thread>

namespace kcluster {

/// The one way to be stopped. Made first thing in main, before any thread: it blocks SIGINT,
/// SIGTERM and SIGHUP for all threads, and one thread of its own waits for them and raises the
/// stop. SIGPIPE is ignored: a peer that goes away is an error of the write, not the end.
class Interrupt {
 public:
  /// `give_up` has to end the process. It is called if SIGINT or SIGTERM comes again, and the stop
  /// has had no effect yet.
  explicit Interrupt(std::function<void()> give_up = {});
  ~Interrupt();
  Interrupt(const Interrupt&) = delete;
  Interrupt& operator=(const Interrupt&) = delete;

  /// Of the present source; ask anew after rearm().
  std::stop_token token() const;
  /// Throws Interrupted when a stop was asked for.
  void check() const;
  /// A fresh source: what came before stays stopped, the way back can run and be stopped once more.
  void rearm();
  /// Asks for the stop, as a signal would.
  void stop();

 private:
  using Moment = std::chrono::steady_clock::time_point;

  void wait();
  void on_signal(int number);

  sigset_t before_{};
  void (*pipe_before_)(int) = SIG_DFL;
  mutable std::mutex lock_;
  std::stop_source source_;
  std::function<void()> give_up_;
  Moment stopped_at_;                  ///< only the waiting thread uses these two
  std::optional<Moment> gives_up_at_;
  std::atomic<bool> ending_ = false;
  std::thread waiting_;
};

}  // namespace kcluster
