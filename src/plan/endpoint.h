#pragma once
#include <string>
#include <string_view>

#include "config/types.h"

namespace kcluster {

/// The host of controlPlaneEndpoint ("host", "host:port", "[v6]:port", a bare address), "" of "".
std::string endpoint_host(std::string_view endpoint);

/// The parts of a URL: "host:port" as it is written, the host alone, and the port (443 if none).
std::string_view url_endpoint(std::string_view url);
std::string url_host(std::string_view url);
unsigned url_port(std::string_view url);

/// Where everybody reaches the API: the control-plane endpoint, with the bind port unless it names
/// one, else this node's own.
std::string control_plane_url(const Config& settled);

/// This node's own API server, "https://192.168.1.20:6443". Throws Error (exit usage) without an
/// address.
std::string local_api_url(const Config& settled);

}  // namespace kcluster
