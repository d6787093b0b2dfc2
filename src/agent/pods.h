#pragma once
#include "machines/transport/agent_calls.h"
#include "ports/ports.h"

/// What an agent does in its kubelet's place.
namespace kcluster {

agent::PullResult pull_for_pod(const agent::PullRequest& request, Ports& ports);
void stop_kubelet_and_pods(const agent::StopPodsRequest& request, Ports& ports);

}  // namespace kcluster
