#pragma once
#include "host/system.h"

namespace kcluster {

/// The kernel's answers: sysconf, uname, getifaddrs, /proc/meminfo, adjtimex.
Facts read_facts();

/// Whether it is "localhost" or an address of this machine. Other names are not resolved.
bool is_own_address(const std::string& host);

/// MemTotal of /proc/meminfo's text in bytes, 0 when it has none.
std::uint64_t total_memory(std::string_view meminfo);

}  // namespace kcluster
