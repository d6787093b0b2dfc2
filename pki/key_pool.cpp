#include "pki/key_pool.h"

#include <algorithm>

namespace kcluster {

KeyPool::~KeyPool() {
  const std::lock_guard held(lock_);
  waiting_.clear();
}

void KeyPool::order(std::size_t count) {
  const std::lock_guard held(lock_);
  const std::size_t cpus = std::max(1U, std::thread::hardware_concurrency());
  for (std::size_t i = 0; i < count; ++i) {
    ordered_.push_back(
        waiting_.emplace_back([this] { return Key::make(algorithm_); }).get_future());
    if (working_ == cpus) continue;
    threads_.emplace_back([this] { work(); });
    ++working_;
  }
}

Key KeyPool::take() {
  if (ordered_.empty()) return Key::make(algorithm_);
  auto next = std::move(ordered_.front());
  ordered_.pop_front();
  return next.get();
}

void KeyPool::work() {
  std::unique_lock held(lock_);
  while (!waiting_.empty()) {
    auto task = std::move(waiting_.front());
    waiting_.pop_front();
    held.unlock();
    task();
    held.lock();
  }
  --working_;
}

}  // namespace kcluster
