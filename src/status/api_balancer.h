#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/finding.h"
#include "base/report.h"
#include "ports/read_ports.h"

namespace kcluster {

Path api_balancer_state_path();
/// The "IP:PORT" of each API server that this node's balancer has, sorted. None: it has no
/// balancer.
std::vector<std::string> balanced_servers(const Files& files);
Result api_balancer_result(const std::vector<std::string>& servers);

/// Whether one of these servers responds, with a certificate of those CAs.
bool any_server_responds(const std::vector<std::string>& servers, const std::string& authorities,
                         const Dial& dial);

/// Why this node cannot reach the cluster through the balancer that its kubeconfig names.
std::optional<Finding> api_balancer_fault(const ReadPorts& ports);

}  // namespace kcluster
