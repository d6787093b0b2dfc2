#pragma once
#include "phases/init/prepare.h"
#include "workflow/journal.h"

namespace kcluster {

/// What --pod-network names, with its manifests. A value is split at its commas, unless it is a
/// file's name. `phase` is the one that runs alone.
PodNetwork chosen_pod_network(const InitOptions& options, const Config& wishes,
                              const std::string& phase, const Ports& ports);

/// The network with its ranges fitted to podSubnet and to this machine's networks; a
/// configuration without a podSubnet gets the manifests'. When the phase pod-network runs alone,
/// the podSubnet is that of the running cluster. Throws Error (exit usage) for a conflict.
PodNetwork fit_pod_network(PodNetwork network, Config& wanted, const std::string& phase,
                           const Ports& observed);

/// How the journal keeps the choice.
Json journaled_pod_network(const PodNetworkChoice& choice);

/// An init that failed in its network may go on with other manifests, or without any. Changes the
/// journal's choice to the new one then.
void allow_other_manifests(Journal& journal, const PodNetworkChoice& choice);

}  // namespace kcluster
