#include "plan/machines/together.h"

#include <algorithm>

#include "base/json_in.h"
#include "kubernetes/nodes.h"

namespace kcluster {
namespace {

std::vector<std::string> initial_names(const Survey& survey) {
  std::vector<std::string> names;
  for (const auto& each : survey.initial_control_planes)
    names.push_back(each.substr(0, each.find('=')));
  return names;
}

bool is_listed_control_plane(const MachinesFile& file, const std::string& name) {
  const auto machine = std::ranges::find(file.machines, name, &MachineSpec::name);
  return machine != file.machines.end() && machine->control_plane;
}

bool has_joined(const Survey& survey, const std::string& name) {
  const auto node = survey.nodes.find(name);
  return node != survey.nodes.end() && is_control_plane_node(node->second);
}

}  // namespace

void choose_initial_control_planes(const MachinesFile& file, Survey& survey) {
  auto& all = survey.initial_control_planes;
  for (const auto& machine : survey.machines)
    if (machine.facts && all.empty()) all = machine.facts->initial_control_planes;
  if (survey.exists) return;
  const auto begun = [](const SeenMachine& each) {
    return each.spec.control_plane && each.facts->unfinished != Unfinished::none;
  };
  if (all.empty() && !file.config.cluster.external_etcd &&
      std::ranges::none_of(survey.machines, begun)) {
    for (const auto& machine : file.machines)
      if (machine.control_plane) all.push_back(machine.name + "=" + machine.address);
    if (all.size() < kFewestTogether) all.clear();
  }
  if (!all.empty() && is_listed_control_plane(file, initial_names(survey).front()))
    survey.leader = initial_names(survey).front();
}

bool needs_etcd_members(const Survey& survey) {
  const auto initial = initial_names(survey);
  const auto is_missing = [&](const std::string& name) { return !has_joined(survey, name); };
  const auto is_new = [](const SeenMachine& each) {
    return each.spec.control_plane && !each.is_member();
  };
  return !initial.empty() &&
         (std::ranges::any_of(initial, is_missing) || std::ranges::any_of(survey.machines, is_new));
}

bool starts_with_the_first(const Survey& survey, const SeenMachine& machine) {
  const auto& name = machine.spec.name;
  if (!machine.facts || !machine.spec.control_plane || machine.is_member() ||
      name == survey.leader || std::ranges::count(initial_names(survey), name) == 0)
    return false;
  if (!survey.exists) return true;
  const auto member = survey.etcd_members.find(name);
  return member != survey.etcd_members.end() &&
         (!member->second || machine.facts->unfinished == Unfinished::init);
}

std::vector<std::string> abandoned_members(const MachinesFile& file, const Survey& survey) {
  auto abandoned = initial_names(survey);
  std::erase_if(abandoned, [&](const std::string& name) {
    return is_listed_control_plane(file, name) || has_joined(survey, name) ||
           (survey.exists && !survey.etcd_members.contains(name));
  });
  return abandoned;
}

std::vector<Finding> abandoned_member_faults(const MachinesFile& file, const Survey& survey,
                                             const ApplyChoices& choices) {
  const auto abandoned = abandoned_members(file, survey), all = initial_names(survey);
  const bool hopeless = !survey.exists && !abandoned.empty() &&
                        (abandoned.front() == all.front() || 2 * abandoned.size() >= all.size());
  if (choices.prune && !hopeless) return {};
  std::vector<Finding> faults;
  for (const auto& name : abandoned)
    faults.push_back(
        {Finding::Weight::error, name, "",
         "the cluster was begun with this control plane, which is no longer in the file",
         hopeless ? "put it back, or start over: kcluster reset --file FILE"
                  : "put it back; if it is gone for good, add --prune"});
  return faults;
}

}  // namespace kcluster
