#pragma once

/// The help of the flags that every command with a drain has.
namespace kcluster {

inline constexpr const char* kWorkloadTimeoutHelp =
    "timeout for drained workloads to be ready again (default 5m); 0 does not wait, and may evict "
    "a workload's last ready replica";
inline constexpr const char* kForceDrainHelp =
    "also evict pods without a controller, and try a drain that is expected to fail";

}  // namespace kcluster
