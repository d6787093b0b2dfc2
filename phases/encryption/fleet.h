#pragma once
#include <string>

#include "machines/executor/executor.h"

namespace kcluster {

/// `encryption enable`, `rotate` or `disable` with -f, as `change` says. `provider` may be empty.
void change_cluster_encryption(const std::string& change, const std::string& provider,
                               Executor& executor, Members& members);

}  // namespace kcluster
