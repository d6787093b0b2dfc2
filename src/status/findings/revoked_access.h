#pragma once
#include "diagnosis/health_finding.h"
#include "host/files.h"
#include "kube/client.h"

namespace kcluster {

/// The revoked credentials that have rights again, as after a restore with another tool. Throws as
/// Client does.
HealthFindings revoked_access_findings(const Files& files, const Client& api, Time now);

}  // namespace kcluster
