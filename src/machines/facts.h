#pragma once
#include <string>

#include "host/system.h"
#include "plan/machines/plan.h"
#include "workflow/ports.h"

namespace kcluster {

/// What this machine says of itself to `kcluster apply`. Changes nothing and asks no cluster.
MachineFacts observe_machine(const Files& files, const System& system);

/// Throws Error unless that address can become the virtual IP of the control plane at `own`: it is
/// in its subnet, and no machine answers there, not even to ARP. One that it shares already passes.
void check_virtual_ip(const std::string& address, const std::string& own, const Ports& observed);

}  // namespace kcluster
