#include "host/interrupt.h"

#include "base/error.h"

namespace kcluster {
namespace {

constexpr int kWatched[] = {SIGINT, SIGTERM, SIGHUP};

sigset_t watched() {
  sigset_t set;
  sigemptyset(&set);
  for (const int number : kWatched) sigaddset(&set, number);
  return set;
}

}  // namespace

Interrupt::Interrupt(std::function<void()> give_up) : give_up_(std::move(give_up)) {
  const sigset_t set = watched();
  pipe_before_ = std::signal(SIGPIPE, SIG_IGN);
  pthread_sigmask(SIG_BLOCK, &set, &before_);
  waiting_ = std::thread([this] { wait(); });
}

Interrupt::~Interrupt() {
  ending_ = true;
  pthread_kill(waiting_.native_handle(), SIGHUP);
  waiting_.join();
  pthread_sigmask(SIG_SETMASK, &before_, nullptr);
  std::signal(SIGPIPE, pipe_before_);
}

void Interrupt::wait() {
  const sigset_t set = watched();
  constexpr timespec kTick{0, 100'000'000};
  while (!ending_) {
    const int number = sigtimedwait(&set, nullptr, gives_up_at_ ? &kTick : nullptr);
    if (ending_) return;
    if (number > 0) on_signal(number);
    if (!token().stop_requested()) gives_up_at_.reset();  // the rollback has begun
    if (gives_up_at_ && std::chrono::steady_clock::now() >= *gives_up_at_) give_up_();
  }
}

/// `timeout`, sudo and a closing terminal deliver one signal twice. So one that follows the first at
/// once leaves the time to end the child processes.
void Interrupt::on_signal(int number) {
  constexpr std::chrono::seconds kAtOnce{1}, kGrace{7};
  const auto now = std::chrono::steady_clock::now();
  if (!token().stop_requested()) {
    stopped_at_ = now;
    gives_up_at_.reset();
    stop();
  } else if (give_up_ && number != SIGHUP) {
    gives_up_at_ = now < stopped_at_ + kAtOnce ? stopped_at_ + kGrace : now;
  }
}

std::stop_token Interrupt::token() const {
  const std::scoped_lock hold(lock_);
  return source_.get_token();
}

void Interrupt::check() const {
  if (token().stop_requested()) throw Interrupted();
}

void Interrupt::rearm() {
  const std::scoped_lock hold(lock_);
  source_ = std::stop_source();
}

// outside the lock: the callbacks of the stop may ask for the token
void Interrupt::stop() {
  auto source = [this] {
    const std::scoped_lock hold(lock_);
    return source_;
  }();
  source.request_stop();
}

}  // namespace kcluster
