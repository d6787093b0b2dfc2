#pragma once
#include "config/machines.h"
#include "kube/client.h"
#include "plan/machines/marks.h"

/// The ConfigMap with `apply`'s record of each machine.
namespace kcluster {

/// The parsed values of that ConfigMap in kube-system; none if it does not exist.
std::map<std::string, Json> read_json_entries(const std::string& config_map, const Client& api);

/// Its Node has the file's labels and taints now.
void record_machine(const MachineSpec& spec, const Json& node, Client& api);

/// The same for those that have a Node, with the checksums of their file sets under `key`. Also
/// forgets their joins, and every machine that has no Node and is not in the file.
void record_machines(const std::vector<MachineSpec>& done, const MachinesFile& file,
                     const Secret& key, Client& api);

/// Before they get a token.
void record_joins(const std::vector<std::string>& workers, Client& api);

/// The names of the file sets that have changed for that machine since its record was written.
std::vector<std::string> changed_file_sets(const Json& record, const MachinesFile& file,
                                           const MachineSpec& machine, const Secret& key);

}  // namespace kcluster
