#pragma once
#include <string>

#include "machines/executor/executor.h"

namespace kcluster {

/// `encryption enable`, `rotate` or `disable` with -f, as `change` says. `provider` may be empty.
void change_cluster_encryption(const std::string& change, const std::string& provider,
                               Executor& executor, Members& members);

/// What the file's `encryptSecrets` asks of a running cluster, as Survey::encryption_change. An
/// encryption configuration of the user's own counts as encryption, and is never changed.
std::string due_encryption_change(const MachinesFile& file, const ClusterConfiguration& stored,
                                  const Client& api);

}  // namespace kcluster
