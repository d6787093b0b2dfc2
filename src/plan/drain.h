#pragma once
#include <string>

#include "config/types.h"

namespace kcluster {

/// How a node is emptied of its pods.
struct DrainPlan {
  std::string node;
  Duration limit = std::chrono::minutes(5);
  /// Pods without a controller: nobody makes them anew elsewhere.
  enum class Unmanaged { refused, evicted };
  Unmanaged unmanaged = Unmanaged::refused;
  /// For the moved workloads to be ready again. 0: nothing waits for them, and a drain may evict a
  /// workload's last ready replica.
  Duration workload_limit = std::chrono::minutes(5);

  bool is_forced() const { return unmanaged == Unmanaged::evicted; }
  bool waits_for_workloads() const { return workload_limit > Duration::zero(); }
};

/// The value of --workload-timeout; "" is its default. Throws Error (exit usage).
Duration workload_timeout(const std::string& text);

}  // namespace kcluster
