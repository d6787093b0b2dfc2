#pragma once
#include <string>

#include "phases/reset/plan/node_remove.h"
#include "workflow/runner.h"

namespace kcluster {

struct RemoveOptions {
  std::string node, kubeconfig, timeout = "5m", workload_timeout = {};
  NodeRemoveChoices choices;
};

/// `node remove`: drains the node, then removes its etcd member and its Node object.
void remove_from_cluster(const RemoveOptions& options, Runner& runner);

}  // namespace kcluster
