#include "phases/apply/ending.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/objects.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/names.h"
#include "machines/records/machine_records.h"
#include "node/cluster_objects.h"
#include "phases/apply/describe.h"
#include "plan/machines/differences.h"
#include "plan/machines/file_sets.h"
#include "plan/machines/needed_images.h"
#include "plan/machines/old_nodes.h"
#include "status/absent_machines.h"

namespace kcluster {
namespace {

/// As far as its Node and its record can tell. Without a key, its file sets are not compared.
std::vector<std::string> needs_of(const SeenMachine& machine, const MachinesFile& file,
                                  const Survey& survey, const std::optional<Secret>& key) {
  const auto& name = machine.spec.name;
  if (!survey.nodes.contains(name)) return {"join the cluster"};
  const auto& node = survey.nodes.at(name);
  std::vector<std::string> needs;
  if (file.has_api_balancer() &&
      !value_in(node, "/metadata/annotations").contains(api_balancer::annotation))
    needs.emplace_back("use the API balancer");
  if (has_missing_images_taint(node) || misses_images(machine, file, survey))
    needs.emplace_back("load the bundle's images (it takes no new pods until then)");
  if (survey.reconfigured.contains(name)) needs.emplace_back("apply the changed settings");
  if (running_kubelet(survey, machine) != file.version())
    needs.push_back("upgrade the kubelet to " + file.version());
  if (marked_node(node, machine.spec, applied_marks(survey.records, name, node)) != node)
    needs.emplace_back("get its labels and taints");
  if (key && survey.records.contains(name))
    for (const auto& set : changed_file_sets(survey.records.at(name), file, machine.spec, *key))
      needs.push_back(set == kKernelSet ? "get the changes to `sysctls` and `kernelModules`"
                                        : "get the changes to `" + set + "`");
  return needs;
}

}  // namespace

void record_absent_machines(const MachinesFile& file, const Survey& survey, Fleet& fleet) {
  std::map<std::string, std::string> entries;
  std::optional<Secret> key;
  if (std::ranges::any_of(survey.machines, [](const SeenMachine& each) { return !each.facts; }))
    key = attempt([&] { return setup_checksum_key(Client(fleet.at(survey.leader).api())); }).value;
  for (const auto& machine : survey.machines)
    if (const auto needs =
            machine.facts ? std::vector<std::string>() : needs_of(machine, file, survey, key);
        !needs.empty())
      entries[machine.spec.name] = join(needs, ", ");
  for (const auto& [name, needs] : entries)
    fleet.warn(name, absence_words(needs, file.command("apply")));
  const auto saved = attempt([&] {
    Client api(fleet.at(survey.leader).api());
    if (!entries.empty())
      api.create_or_update(config_map(names::kube_system, kAbsentMachines, entries));
    else if (api.get(system_config_map(kAbsentMachines)))
      api.remove(system_config_map(kAbsentMachines));
  });
  if (!saved)
    fleet.warn(survey.leader,
               "`status` may be wrong about which machines are behind: " + saved.why);
}

}  // namespace kcluster
