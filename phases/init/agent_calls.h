#pragma once
#include <string>
#include <vector>

#include "machines/transport/remote.h"
#include "plan/cluster.h"

namespace kcluster {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SharedFile, key, path)
/// How the CAs get from one machine's agent to another's, encrypted with that key.
namespace agent {

Json export_cas(Remote& remote, const std::vector<SharedFile>& files, const Secret& key);
void import_cas(Remote& remote, const std::vector<SharedFile>& files, const Secret& key,
                const Json& sealed);

}  // namespace agent

}  // namespace kcluster
