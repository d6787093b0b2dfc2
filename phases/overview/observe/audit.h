#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "audit/evidence.h"
#include "base/attempt.h"
#include "host/files.h"
#include "host/system.h"
#include "http/http.h"
#include "kube/kubeconfig.h"
#include "ports/read_ports.h"

namespace kcluster {

/// Looks once at all that the rows of an audit judge. Nothing that fails is an Error: the evidence
/// says why it is missing. Keys never come into it. Without `user` the cluster is not asked.
AuditEvidence observe_audit(const ReadPorts& ports, const Attempt<Kubeconfig>& user);

}  // namespace kcluster
