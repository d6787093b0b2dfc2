#pragma once
#include "cri/cri.h"
#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"
#include "node/api.h"
#include "plan/cluster.h"
#include "ports/read_ports.h"

namespace kcluster {

/// Until the kubelet's /healthz answers ok. At the limit, or at once when its journal shows that it
/// cannot start, throws Error with the cause, its last lines as findings and a remedy.
void wait_kubelet(const WaitPlan& plan, const ReadPorts& ports);

/// Until API server, controller manager and scheduler are healthy; addresses and ports are those of
/// the manifests on disk. `api` is who asks the API server, verified. Throws as wait_kubelet does,
/// naming component, container state, exit code and last log lines.
void wait_components(const WaitPlan& plan, const Endpoint& api, const ReadPorts& ports);

}  // namespace kcluster
