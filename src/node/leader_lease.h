#pragma once
#include <string>
#include <vector>

#include "base/event.h"
#include "cri/cri.h"
#include "host/files.h"
#include "ports/read_ports.h"

namespace kcluster {

/// The path of a component's Lease, by its flags and its --config; "": it runs without leader
/// election.
std::string leader_lease_path(const std::string& component, const Files& files);

/// Stops the controller manager and the scheduler, if they are among `components` and lead, and
/// releases their Leases. A successor then takes over at once, instead of after 15 s. The kubelet
/// must be stopped, and this node's API server must still run.
///
/// A Lease is only released if the stopped process has said itself that it held it, since two
/// machines can have the same host name. Whatever cannot be proved is left to expire.
void stop_leaders(const std::vector<std::string>& components, Cri& cri, const Files& files,
                  const Dial& http, const Tell& tell);

}  // namespace kcluster
