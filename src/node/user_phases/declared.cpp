#include "node/user_phases/declared.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/file_names.h"
#include "base/text.h"
#include "node/user_phases/program.h"

namespace kcluster {

/// Editors and dpkg leave files with other endings.
std::vector<UserPhase> read_declarations(const Files& files) {
  std::vector<UserPhase> all;
  for (const auto& name : files.list(kUserPhasesDirectory).value_or(std::vector<std::string>{})) {
    if (name.starts_with('.') || !has_yaml_extension(name)) continue;
    const auto path = Path(kUserPhasesDirectory) / name;
    require_only_root_changes(path, files);
    std::ranges::move(load_user_phases(files.read(path).value_or(""), path),
                      std::back_inserter(all));
  }
  return all;
}

std::vector<UserPhase> declared_phases(const std::string& command, const Files& files) {
  std::vector<UserPhase> own;
  for (const auto& phase : read_declarations(files)) {
    if (std::ranges::count(phase.commands, command) == 0) continue;
    if (const auto twin = std::ranges::find(own, phase.name, &UserPhase::name); twin != own.end())
      throw Error(fmt::format("{}: {} already declares {}", phase.source, twin->source, phase.name),
                  "use each name once for a command", Exit::usage);
    require_trusted_program(phase.run, files);
    require_trusted_program(phase.undo, files);
    own.push_back(phase);
  }
  return own;
}

std::string user_phase_path(const UserProgram& phase) {
  return fmt::format("{}/{}", kUserPhases, phase.name);
}

std::vector<RowName> user_phase_rows(const std::vector<UserPhase>& declared) {
  std::vector<RowName> rows{
      {std::string(kUserPhases), fmt::format("your phases in {}", kUserPhasesDirectory), true}};
  for (const auto& phase : declared)
    if (phase.place != UserPhase::Place::preflight)
      rows.push_back(
          {user_phase_path(phase),
           fmt::format("{} {}{}{}", phase.place == UserPhase::Place::before ? "before" : "after",
                       phase.anchor, phase.summary.empty() ? "" : ": ", phase.summary)});
  return rows;
}

}  // namespace kcluster
