#pragma once
#include <map>
#include <string>

#include "kube/client.h"

/// From the removal of a reinstalled machine's Node until it has joined again, the ConfigMap
/// kube-system/kcluster-old-nodes has its inheritance (plan/machines/old_nodes.h).
namespace kcluster {

/// By the nodes' names.
std::map<std::string, Json> read_inheritances(const Client& api);

/// Stores nothing if a new Node would lack nothing.
void save_inheritance(const std::string& node, const Json& inheritance, Client& api);

void forget_inheritance(const std::string& node, Client& api);

}  // namespace kcluster
