#pragma once

/// With this control-plane endpoint, each node reaches the API servers through its own haproxy.
namespace kcluster::api_balancer {

inline constexpr const char* host = "127.0.0.1";
inline constexpr unsigned port = 7445;
inline constexpr const char* endpoint = "127.0.0.1:7445";
inline constexpr const char* url = "https://127.0.0.1:7445";
inline constexpr const char* unit = "kcluster-api-balancer.service";
inline constexpr const char* sync_unit = "kcluster-api-balancer-sync.service";
inline constexpr const char* haproxy = "/usr/sbin/haproxy";
/// Of a Node that has its balancer.
inline constexpr const char* annotation = "kcluster/api-balancer";

}  // namespace kcluster::api_balancer
