#pragma once
#include "machines/executor/executor.h"

namespace kcluster {

/// If a restore has left webhooks suspended, the executor's plans end by resuming them.
void plan_leftover_webhooks(Executor& executor, Members& members);

}  // namespace kcluster
