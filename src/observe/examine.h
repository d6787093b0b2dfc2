#pragma once
#include <functional>
#include <memory>
#include <string>

#include "cri/cri.h"
#include "diagnosis/examination.h"
#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"
#include "http/http.h"
#include "ports/read_ports.h"
#include "status/cluster_status.h"

namespace kcluster {

/// Looks at everything at once, through whatever is still alive. Nothing that fails is an Error: it
/// is a fact, or named in `unseen`.
Examination examine(const ReadPorts& ports);

}  // namespace kcluster
