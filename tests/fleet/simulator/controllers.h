#pragma once
#include "tests/fleet/simulator/datastore.h"

/// What Kubernetes' controllers and the kubelets write to the API.
namespace kcluster::simulated {

/// Until a Node whose kubelet has stopped counts as down.
inline constexpr Seconds kNodeGrace{40};

/// Whether its kubelet runs, and reaches that cluster.
bool reports_to(Computer& computer, const Datastore& store);

/// Before a request for that path: only what it can see is brought up to date.
void catch_up(const ApiPath& path, Datastore& store, Site& site);

/// Completes an object that is being written: it signs a request, or rolls a workload out.
void react_to_write(const ApiPath& path, Json& object, const Computer& server);

/// A ReplicaSet replaces its pod, and a Node takes its pods along.
void react_to_deletion(const ApiPath& path, const Json& object, Datastore& store, Time now);

/// The kube-proxies that watch EndpointSlices. They back off after the only API server was away.
std::size_t count_watchers(Datastore& store, Site& site);

/// Notes an incident if the evicted pod was the last ready one of several, or if it would stay in
/// its Services.
void check_eviction(const Json& pod, Datastore& store, Site& site);

}  // namespace kcluster::simulated
