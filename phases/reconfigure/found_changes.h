#pragma once
#include <string>
#include <vector>

#include "host/files.h"
#include "phases/reconfigure/report/drift.h"

namespace kcluster {

/// What people left or changed on this node that no configuration names, and that the kubelet or
/// the cluster acts on: a renamed host, copies among the static pod manifests, certificates and
/// kubeconfigs of somebody else's. Each with its remedy; no cluster is asked.
std::vector<Drift> found_changes(const Files& files, const std::string& hostname);

}  // namespace kcluster
