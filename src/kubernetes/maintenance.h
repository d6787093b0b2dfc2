#pragma once

/// Annotations by which any later command knows of a Node's interrupted maintenance.
namespace kcluster {

/// The Node was open before kcluster cordoned it.
inline constexpr const char* kOwnCordon = "kcluster/cordoned-for-maintenance";
/// Its afterReady hooks have yet to succeed.
inline constexpr const char* kHooksDue = "kcluster/after-ready-hooks-due";

}  // namespace kcluster
