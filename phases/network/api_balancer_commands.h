#pragma once
#include <string>
#include <vector>

#include "ports/ports.h"

namespace kcluster {

/// `api-balancer install`: starts the balancer with these servers; its timer then learns the
/// others.
void install_own_api_balancer(const std::vector<std::string>& servers, Ports& ports);

/// `api-balancer sync`: gives haproxy the control planes that the cluster has now.
void sync_own_api_balancer(Ports& ports);

}  // namespace kcluster
