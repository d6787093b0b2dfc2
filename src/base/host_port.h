#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace kcluster {

struct HostPort {
  std::string host;  ///< an IPv6 address is without its brackets
  std::string port;  ///< "": there was none

  std::string text() const;  ///< "host:port", "[fd00::1]:6443"; the host alone without a port
  std::optional<unsigned> port_number() const;  ///< nullopt unless it is 1 to 65535
};

/// Splits "host:port", "[host]:port" and "[host]". Any other text, such as "fd00::1", is a host
/// without a port. It checks nothing; parse_host_port() does that for what users write.
HostPort split_host_port(std::string_view text);

/// "10.0.0.1:6443", "[fd00::1]:6443".
std::string host_port(const std::string& host, unsigned port);

/// The parts of a URL: "host:port" as it is written, the host alone, and the port (443 if none).
std::string_view url_endpoint(std::string_view url);
std::string url_host(std::string_view url);
unsigned url_port(std::string_view url);

}  // namespace kcluster
