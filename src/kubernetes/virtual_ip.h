#pragma once

/// The systemd units that hold the control planes' virtual IP.
namespace kcluster::virtual_ip_units {

inline constexpr const char* service = "kcluster-virtual-ip.service";
/// The name that the next two share.
inline constexpr const char* sync = "kcluster-virtual-ip-sync";
inline constexpr const char* sync_service = "kcluster-virtual-ip-sync.service";
inline constexpr const char* sync_timer = "kcluster-virtual-ip-sync.timer";

}  // namespace kcluster::virtual_ip_units
