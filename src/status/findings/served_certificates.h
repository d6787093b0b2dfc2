#pragma once
#include "diagnosis/health_finding.h"
#include "kube/client.h"
#include "ports/read_ports.h"

namespace kcluster {

/// Connects to each admission webhook and aggregated API as the API server does, and verifies its
/// certificate against its caBundle. It only makes the handshake. A server that cannot be reached
/// from here has no finding. Throws as Client does.
HealthFindings served_certificate_findings(const Client& api, const Dial& dial, Time now);

}  // namespace kcluster
