#pragma once
#include <set>
#include <string>

#include "host/clock.h"

namespace kcluster {

/// The MAC addresses of the other machines that claim an IPv4 address on that interface, by an ARP
/// probe (RFC 5227), which changes nobody's cache. Empty for IPv6. Throws std::system_error.
std::set<std::string> arp_probe(const std::string& interface, const std::string& address,
                                Millis wait);

}  // namespace kcluster
