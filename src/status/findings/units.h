#pragma once
#include "diagnosis/health_finding.h"
#include "host/files.h"
#include "host/system.h"
#include "kubernetes/services.h"

namespace kcluster {

/// This node's services that would not start again, and its timers that are off or fail.
/// `api_responds`: without it, the failures of the timers that use the API say nothing new.
HealthFindings unit_findings(const NodeServices& services, const std::string& node,
                             bool api_responds, const Files& files, const System& system, Time now);

}  // namespace kcluster
