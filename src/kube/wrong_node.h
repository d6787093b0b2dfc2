#pragma once
#include "base/error.h"
#include "host/files.h"

namespace kcluster {

/// For a command that needs a control plane. Throws Error that names one if this node is a worker.
void refuse_on_worker(const Files& files, Exit exit = Exit::failed,
                      const std::string& further_remedy = {});

}  // namespace kcluster
