#pragma once
#include "diagnosis/health_finding.h"
#include "host/files.h"
#include "host/system.h"

namespace kcluster {

/// The held packages of the runtime for which apt's lists have a security update.
HealthFindings held_package_findings(const std::string& node, const Files& files,
                                     const System& system);

/// The same from the output of `apt-cache policy` for those packages.
HealthFindings waiting_security_updates(const std::string& node, const std::string& policy);

}  // namespace kcluster
