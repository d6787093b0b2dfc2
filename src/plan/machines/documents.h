#pragma once
#include <string>
#include <vector>

#include "config/join.h"
#include "config/machines.h"
#include "plan/machines/marks.h"

/// The configuration files that `kcluster apply` feeds to commands on the machines.
namespace kcluster {

std::string init_documents(const MachinesFile& file, const MachineSpec& machine);
/// Only the machine's own InitConfiguration.
std::string node_document(const MachinesFile& file, const MachineSpec& machine);

/// `invitation`: what `kcluster join-command -o json` printed; the text is a secret then. Null
/// gives one that only serves the checks that need no cluster.
std::string join_document(const MachinesFile& file, const MachineSpec& machine,
                          const Json& invitation);
/// For `kcluster reconfigure`: without version and endpoint, which other steps change.
std::string settings_documents(const MachinesFile& file);

/// The file of a cluster that exists. `machines`: its Machines document so far. `settings` are
/// those to print, and `stored` those that a document which the file lacks would stand for.
std::string describe_cluster(Json machines, const std::vector<Json>& nodes,
                             const MachineRecords& records, const Json& settings,
                             const Json& stored, const JoinConfiguration& member,
                             const std::string& cri_socket = {});

}  // namespace kcluster
