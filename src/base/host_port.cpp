#include "base/host_port.h"

#include <algorithm>
#include <charconv>
#include <cstdint>

namespace kcluster {

std::string HostPort::text() const {
  if (port.empty()) return host;
  return (host.find(':') == host.npos ? host : "[" + host + "]") + ":" + port;
}

std::optional<unsigned> HostPort::port_number() const {
  std::uint16_t number = 0;
  const auto* end = port.data() + port.size();
  if (std::from_chars(port.data(), end, number).ptr != end || number == 0) return std::nullopt;
  return number;
}

HostPort split_host_port(std::string_view text) {
  const auto parts = [](std::string_view host, std::string_view port) {
    return HostPort{std::string(host), std::string(port)};
  };
  if (text.starts_with('[')) {
    if (const auto end = text.find("]:"); end != text.npos)
      return parts(text.substr(1, end - 1), text.substr(end + 2));
    return parts(text.ends_with(']') ? text.substr(1, text.size() - 2) : text, "");
  }
  if (std::ranges::count(text, ':') != 1) return parts(text, "");
  const auto colon = text.find(':');
  return parts(text.substr(0, colon), text.substr(colon + 1));
}

std::string host_port(const std::string& host, unsigned port) {
  return HostPort{host, std::to_string(port)}.text();
}

std::string_view url_endpoint(std::string_view url) {
  constexpr std::string_view kAfterScheme = "://";
  if (const auto scheme = url.find(kAfterScheme); scheme != url.npos)
    url.remove_prefix(scheme + kAfterScheme.size());
  return url.substr(0, url.find('/'));
}

std::string url_host(std::string_view url) { return split_host_port(url_endpoint(url)).host; }

unsigned url_port(std::string_view url) {
  constexpr unsigned kHttps = 443;
  return split_host_port(url_endpoint(url)).port_number().value_or(kHttps);
}

}  // namespace kcluster
