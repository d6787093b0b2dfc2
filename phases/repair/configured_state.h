#pragma once
#include <map>
#include <string>
#include <vector>

#include "diagnosis/examination.h"
#include "phases/init/plan/plan.h"
#include "ports/ports.h"

/// What the cluster's configuration says of this node, for when no record does. A control plane
/// gets that configuration from the API server, from etcd, or else from its own files.
namespace kcluster {

/// The texts of the files and objects that differ from it, by their paths. What cannot be rendered
/// is left out.
std::map<std::string, std::string> configured_texts(const Examination& seen, Ports& ports);

/// What `init` would create in this control plane's cluster. Throws Error.
InitPlan plan_of_running_cluster(Ports& ports);

}  // namespace kcluster
