#include "plan/machines/firewall.h"

#include <algorithm>

#include "kubernetes/firewall.h"
#include "kubernetes/systems.h"
#include "plan/machines/needed_images.h"

namespace kcluster {

bool can_get_firewall_image(const SeenMachine& machine, const MachinesFile& file) {
  return !machine.facts || file.pulls_images() ||
         std::ranges::count(machine.facts->images, firewall::image) > 0 ||
         is_supplied(firewall::image, architecture_of(machine.facts->system), file);
}

bool wants_firewall(const MachinesFile& file, const Survey& survey) {
  if (!file.has_bridge()) return false;
  if (file.pod_network.network_policies) return *file.pod_network.network_policies;
  if (survey.exists && !survey.needs_builtin_network) return survey.firewall.is_on;
  return std::ranges::all_of(
      survey.machines, [&](const SeenMachine& each) { return can_get_firewall_image(each, file); });
}

std::optional<bool> firewall_choice_for_init(const MachinesFile& file, const Survey& survey) {
  if (file.has_bridge() && !wants_firewall(file, survey)) return false;
  return file.pod_network.network_policies;
}

std::string note_of_missing_firewall(const MachinesFile& file, const Survey& survey) {
  if (!file.has_bridge() || file.pod_network.network_policies || wants_firewall(file, survey))
    return "";
  return std::string(", without a firewall for NetworkPolicies: ") +
         (file.bundle.empty() ? "no image may be pulled" : "the bundle lacks its image");
}

}  // namespace kcluster
