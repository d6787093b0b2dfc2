#include "plan/no_proxy.h"

#include "base/host_port.h"
#include "base/net.h"

namespace kcluster {
namespace {

bool names_domain(std::string entry, const std::string& host) {
  if (entry.compare(0, 2, "*.") == 0) entry.erase(0, 1);
  const auto suffix = entry.front() == '.' ? entry : "." + entry;
  const bool below = host.size() > suffix.size() &&
                     host.compare(host.size() - suffix.size(), suffix.size(), suffix) == 0;
  return below || host == entry;
}

}  // namespace

bool matches_no_proxy(const std::string& entry, const std::string& host) {
  if (entry.empty()) return false;
  if (entry == "*") return true;
  const auto ip = parse_ip(host);
  if (const auto range = parse_cidr(entry)) return ip && range->contains(*ip);
  const auto name = split_host_port(entry).host;
  if (const auto address = parse_ip(name)) return ip == address;
  return !name.empty() && names_domain(name, host);
}

}  // namespace kcluster
