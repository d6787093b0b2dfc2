#include "machines/records/machine_records.h"

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "node/cluster_objects.h"
#include "pki/digest.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

constexpr const char* kFileSetsField = "fileSets";

void change_entries(const char* name, Client& api, const Client::Change& change) {
  const auto path = system_config_map(name);
  if (!api.get(path)) api.create_or_keep(config_map(names::kube_system, name, {}));
  api.change(path, [&](Json& stored) { change(stored["data"]); });
}

/// By the name of each set that is not empty. They need no facts of the machine, which may be off.
/// Without a key, whoever may read ConfigMaps could test guesses of the passwords.
Json file_set_checksums(const MachinesFile& file, const MachineSpec& machine, const Secret& key) {
  const std::string socket = "unix:///run/containerd/containerd.sock";
  auto checksums = Json::object();
  auto listed = files_set(file, machine);
  for (auto& each : listed.files) each.inherits_mode = false;  // as earlier versions recorded it
  for (const auto& set : {proxy_set(file, proxy_exceptions(file), socket),
                          registries_set(file, socket), listed, kernel_set(file)})
    if (!set.files.empty())
      checksums[set.name] = hex(hmac_sha256(key, Secret(file_set_document(set).dump()).reveal()));
  return checksums;
}

/// A ConfigMap without entries is removed.
void forget_joins(const std::vector<MachineSpec>& done, const MachinesFile& file, Client& api) {
  const auto begun = read_json_entries(kBegunJoins, api);
  std::map<std::string, std::string> open;
  for (const auto& [name, entry] : begun)
    if (std::ranges::count(file.machines, name, &MachineSpec::name) > 0 &&
        std::ranges::count(done, name, &MachineSpec::name) == 0)
      open[name] = entry.dump();
  if (open.size() == begun.size()) return;
  if (open.empty())
    api.remove(system_config_map(kBegunJoins));
  else
    change_entries(kBegunJoins, api, [&](Json& data) { data = open; });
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
  change_entries(kMachineRecords, api, [&](Json& data) {
    auto record = machine_record(spec, node);
    const auto old = parse_json(data.contains(spec.name) ? string_in(data[spec.name], "") : "");
    if (old.contains(kFileSetsField)) record[kFileSetsField] = old[kFileSetsField];
    data[spec.name] = record.dump();
  });
}

void record_machines(const std::vector<MachineSpec>& done, const MachinesFile& file,
                     const Secret& key, Client& api) {
  std::map<std::string, Json> nodes;
  for (auto& node : cluster_nodes(api)) nodes[string_in(node, "/metadata/name")].swap(node);
  change_entries(kMachineRecords, api, [&](Json& data) {
    auto kept = Json::object();
    for (const auto& [name, text] : data.items())
      if (nodes.contains(name) || std::ranges::count(file.machines, name, &MachineSpec::name) > 0)
        kept[name] = text;
    for (const auto& spec : done) {
      if (!nodes.contains(spec.name)) continue;
      auto record = machine_record(spec, nodes.at(spec.name));
      record[kFileSetsField] = file_set_checksums(file, spec, key);
      kept[spec.name] = record.dump();
    }
    data = kept;
  });
  forget_joins(done, file, api);
}

void record_joins(const std::vector<std::string>& workers, Client& api) {
  if (workers.empty()) return;
  change_entries(kBegunJoins, api, [&](Json& data) {
    for (const auto& name : workers) data[name] = "{}";
  });
}

/// The records of earlier versions have no checksums.
std::vector<std::string> changed_file_sets(const Json& record, const MachinesFile& file,
                                           const MachineSpec& machine, const Secret& key) {
  if (!record.contains(kFileSetsField)) return {};
  const auto wanted = file_set_checksums(file, machine, key);
  std::vector<std::string> changed;
  for (const std::string name : {kFilesSet, kProxySet, kRegistriesSet, kKernelSet})
    if (value_in(record[kFileSetsField], "/" + name) != value_in(wanted, "/" + name))
      changed.push_back(name);
  return changed;
}

}  // namespace kcluster
