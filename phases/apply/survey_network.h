#pragma once
#include "kube/client.h"
#include "machines/executor/fleet.h"
#include "plan/machines/survey.h"

namespace kcluster {

/// Compares the file's pod network with that of a running cluster. Throws Error unless they are the
/// same, the cluster has none, or it can move from the built-in one to Calico.
void survey_pod_network(const MachinesFile& file, const Client& api, Survey& survey);

/// Throws Error if an add-on would put a well-known pod network beside the built-in one.
void refuse_network_in_addons(const MachinesFile& file, const Survey& survey, Fleet& fleet);

}  // namespace kcluster
