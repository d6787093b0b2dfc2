#pragma once

/// Annotations by which any later command knows of a Node's interrupted maintenance.
namespace kcluster {

/// The Node was open before kcluster cordoned it.
inline constexpr const char* kOwnCordon = "kcluster/cordoned-for-maintenance";
/// In its place while an update has not passed its check, so that no other command uncordons it.
inline constexpr const char* kUncheckedUpdate = "kcluster/cordoned-for-update";
/// Its afterReady hooks have yet to succeed.
inline constexpr const char* kHooksDue = "kcluster/after-ready-hooks-due";
/// How many replicas of its workloads were ready before its drain; gone once they are again.
inline constexpr const char* kReadyBefore = "kcluster/ready-before-maintenance";

}  // namespace kcluster
