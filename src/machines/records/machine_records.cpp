#include "machines/records/machine_records.h"

#include <algorithm>

#include "base/json_in.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "node/cluster_objects.h"

namespace kcluster {
namespace {

void change_records(Client& api, const Client::Change& change) {
  const auto path = system_config_map(kMachineRecords);
  if (!api.get(path)) api.create_or_keep(config_map(names::kube_system, kMachineRecords, {}));
  api.change(path, [&](Json& stored) { change(stored["data"]); });
}

}  // namespace

std::map<std::string, Json> read_json_entries(const std::string& config_map, const Client& api) {
  const auto stored = api.get(system_config_map(config_map)).value_or(Json());
  std::map<std::string, Json> entries;
  for (const auto& [key, text] : value_in(stored, "/data").items())
    entries[key] = parse_json(string_in(text, ""));
  return entries;
}

void record_machine(const MachineSpec& spec, const Json& node, Client& api) {
  change_records(api, [&](Json& data) { data[spec.name] = machine_record(spec, node).dump(); });
}

void record_machines(const std::vector<MachineSpec>& done, const MachinesFile& file, Client& api) {
  std::map<std::string, Json> nodes;
  for (auto& node : cluster_nodes(api)) nodes[string_in(node, "/metadata/name")].swap(node);
  change_records(api, [&](Json& data) {
    auto kept = Json::object();
    for (const auto& [name, text] : data.items())
      if (nodes.contains(name) || std::ranges::count(file.machines, name, &MachineSpec::name) > 0)
        kept[name] = text;
    for (const auto& spec : done)
      if (nodes.contains(spec.name))
        kept[spec.name] = machine_record(spec, nodes.at(spec.name)).dump();
    data = kept;
  });
}

}  // namespace kcluster
