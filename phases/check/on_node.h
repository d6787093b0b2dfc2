#pragma once
#include <string>
#include <vector>

#include "diagnosis/check_evidence.h"
#include "ports/ports.h"

namespace kcluster {

/// The pods and the Service of a check listen nowhere; probes go to this port.
inline constexpr unsigned kCheckPort = 9;

/// Repeats, from inside the pod on this node, each probe that has not passed yet. Throws Error if
/// the pod cannot be entered.
NodeProbes run_probes(NodeProbes task, const Ports& ports);

/// `address` is the Node's; `destinations` are pods for which it looks up the route.
NodeNetwork describe_network(const std::string& address,
                             const std::vector<std::string>& destinations, const Ports& ports);

}  // namespace kcluster
