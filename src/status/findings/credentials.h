#pragma once
#include "diagnosis/health_finding.h"
#include "host/files.h"
#include "kube/access/access_list.h"
#include "kube/client.h"

namespace kcluster {

inline constexpr const char* kCredentialExpires = "credential-expires";

/// For each person whose newest credential expires soon. These are only warnings, because the
/// cluster cannot know whether the kubeconfig is still in use.
HealthFindings expiring_credentials(const AccessList& list, Time now);

/// Those, and the revoked credentials that have rights again, as after a restore with another tool.
/// Throws as Client does.
HealthFindings credential_findings(const Files& files, const Client& api, Time now);

}  // namespace kcluster
