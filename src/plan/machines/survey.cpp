#include "plan/machines/survey.h"

#include <algorithm>

#include "base/text.h"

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

std::string files_summary(const FileSetPreview& preview) {
  constexpr std::size_t kNamed = 3;
  auto paths = preview.paths;
  std::erase_if(paths, [&](const auto& path) {
    return std::ranges::count(preview.removed, path) > 0 || preview.notes.contains(path);
  });
  std::vector<std::string> parts;
  if (!paths.empty())
    parts.push_back("update " + (paths.size() > kNamed ? std::to_string(paths.size()) + " files"
                                                       : join(paths, ", ")));
  for (const auto& [path, note] : preview.notes)
    parts.push_back("update " + path + " (" + note + ")");
  if (!preview.removed.empty()) parts.push_back("remove " + join(preview.removed, ", "));
  return parts.empty() ? "update its files" : join(parts, "; ");
}

}  // namespace kcluster
