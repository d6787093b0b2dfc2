#pragma once

namespace kcluster {

/// What `enable` and `rotate` say of the Secrets at their end.
inline constexpr const char* kEarlierVersions =
    "their earlier versions are gone from etcd's database; older backups keep them, and so does "
    "etcd's write-ahead log for some time";

}  // namespace kcluster
