#pragma once
#include <deque>
#include <future>
#include <mutex>
#include <thread>
#include <vector>

#include "pki/key.h"

namespace kcluster {

/// Generates keys in the background, before they are needed. It is used from one thread. Keys that
/// nobody takes are dropped.
class KeyPool {
 public:
  explicit KeyPool(Algorithm algorithm) : algorithm_(algorithm) {}
  /// Waits only for the keys that are being generated.
  ~KeyPool();
  KeyPool(const KeyPool&) = delete;
  KeyPool& operator=(const KeyPool&) = delete;

  /// Starts on that many more, as many at a time as there are CPUs.
  void order(std::size_t count);
  /// A key that nobody else gets: the next that was ordered, or else one that is generated now.
  Key take();

 private:
  void work();

  Algorithm algorithm_;
  std::deque<std::future<Key>> ordered_;
  std::mutex lock_;
  std::deque<std::packaged_task<Key()>> waiting_;
  std::size_t working_ = 0;
  std::vector<std::jthread> threads_;  ///< last, so that they end first
};

}  // namespace kcluster
