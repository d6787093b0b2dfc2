#include "phases/init/agent_calls.h"

namespace kcluster::agent {

Json export_cas(Remote& remote, const std::vector<SharedFile>& files, const Secret& key) {
  return remote.call("export-cas", {{"files", files}, {"key", key.reveal()}});
}

void import_cas(Remote& remote, const std::vector<SharedFile>& files, const Secret& key,
                const Json& sealed) {
  remote.call("import-cas", {{"files", files}, {"key", key.reveal()}, {"sealed", sealed}});
}

}  // namespace kcluster::agent
