#pragma once
#include <string>

#include "phases/overview/report/audit.h"
#include "ports/ports.h"

namespace kcluster {

/// `kcluster audit`. A kubeconfig that was named has to exist; a worker usually has none.
AuditReport audit_node(const std::string& kubeconfig, const Ports& ports);

/// Throws Error if a check failed. With `strict`, warnings and checks that could not run count too.
void require_audit_passed(const AuditReport& report, bool strict);

}  // namespace kcluster
