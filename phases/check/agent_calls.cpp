#include "phases/check/agent_calls.h"

namespace kcluster::agent {

void begin_check(Remote& remote, const std::string& run) {
  remote.call("check-begin", {{"run", run}});
}

NodeProbes probe_from_pod(Remote& remote, const NodeProbes& task) {
  return remote.call("check-probe", {{"task", task}});
}

NodeNetwork describe_network(Remote& remote, const std::string& address,
                             const Remote::Words& destinations) {
  return remote.call("check-network", {{"address", address}, {"destinations", destinations}});
}

void end_check(Remote& remote) { remote.call("check-end"); }

}  // namespace kcluster::agent
