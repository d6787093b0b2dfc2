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

/// The same for those that have a Node. Also forgets every machine that has none and is not in the
/// file.
void record_machines(const std::vector<MachineSpec>& done, const MachinesFile& file, Client& api);

}  // namespace kcluster
