#pragma once
#include <string>

#include "host/clock.h"

namespace kcluster {

/// Whether a machine answers a TCP connection to that port in time, by accepting or refusing it.
/// False is what a firewall that drops packets, or no machine at all, looks like.
bool answers_tcp(const std::string& address, unsigned port, Millis limit);

}  // namespace kcluster
