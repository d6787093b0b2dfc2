#include "plan/machines/survey.h"

#include <algorithm>

namespace kcluster {

const SeenMachine& Survey::machine(const std::string& name) const {
  return *std::ranges::find_if(machines,
                               [&](const SeenMachine& each) { return each.spec.name == name; });
}

SeenMachine& Survey::machine(const std::string& name) {
  return *std::ranges::find_if(machines,
                               [&](const SeenMachine& each) { return each.spec.name == name; });
}

std::vector<std::string> Survey::control_planes() const {
  std::vector<std::string> names{leader};
  for (const auto& each : machines)
    if (each.spec.control_plane && each.spec.name != leader) names.push_back(each.spec.name);
  return names;
}

std::vector<std::string> Survey::workers() const {
  std::vector<std::string> names;
  for (const auto& each : machines)
    if (!each.spec.control_plane && each.facts) names.push_back(each.spec.name);
  return names;
}

}  // namespace kcluster
