#include "plan/endpoint.h"

#include "base/error.h"
#include "base/net.h"
#include "base/host_port.h"

namespace kcluster {

std::string control_plane_url(const Config& settled) {
  const auto& endpoint = settled.cluster.control_plane_endpoint;
  if (endpoint.empty()) return local_api_url(settled);
  auto parts = split_host_port(endpoint);
  if (parts.port.empty()) parts.port = std::to_string(settled.init.local_api.bind_port);
  return "https://" + parts.text();
}

std::string local_api_url(const Config& settled) {
  const auto& api = settled.init.local_api;
  const auto ip = parse_ip(api.advertise_address);
  if (!ip)
    throw Error(
        "localAPIEndpoint.advertiseAddress \"" + api.advertise_address + "\" is not an IP address",
        "set it to this node's IP address", Exit::usage);
  return "https://" + host_port(ip->text(), api.bind_port);
}

}  // namespace kcluster
