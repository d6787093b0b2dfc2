#pragma once
#include <string>

#include "ports/ports.h"

namespace kcluster {

/// `virtual-ip check`: throws Error unless this node's API server is ready.
void require_ready_api_server(Ports& ports);

/// `virtual-ip check --before-start`: throws Error if a machine outside this node's cluster holds
/// the address.
void refuse_foreign_virtual_ip(const Ports& ports);

/// `virtual-ip sync`: gives keepalived the control planes that the cluster has now.
void sync_own_virtual_ip(Ports& ports);

/// Throws Error unless that address can become the virtual IP of the control plane at `own`: it is
/// in its subnet, and no machine answers there, not even to ARP. One that it shares already passes.
void check_virtual_ip(const std::string& address, const std::string& own, const Ports& observed);

/// Throws Error unless this control plane, at `own`, can take that virtual IP; "" passes.
void require_virtual_ip(const std::string& address, const std::string& own, const Ports& observed);

}  // namespace kcluster
