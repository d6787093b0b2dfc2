#pragma once
#include <algorithm>
#include <atomic>
#include <functional>
#include <future>
#include <vector>

namespace kcluster {

/// Calls job(0) to job(count - 1) on at most `width` threads, and rethrows the first exception.
inline void in_parallel(std::size_t count, std::size_t width,
                        const std::function<void(std::size_t)>& job) {
  std::atomic<std::size_t> next = 0;
  std::vector<std::future<void>> workers;
  while (workers.size() < std::min(count, width))
    workers.push_back(std::async(std::launch::async, [&] {
      for (auto index = next++; index < count; index = next++) job(index);
    }));
  for (auto& worker : workers) worker.get();
}

}  // namespace kcluster
