#pragma once
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "kube/client.h"
#include "phases/etcd/objects/saved_object.h"

namespace kcluster {

/// Passes on what the cluster has under the names of those objects, each with its index in `saved`.
/// It lists each kind once. Returns the types that the cluster does not serve in the saved version.
std::set<std::string> for_each_live(const std::vector<const SavedObject*>& saved, const Client& api,
                                    const std::function<void(std::size_t index, Json live)>& take);

}  // namespace kcluster
