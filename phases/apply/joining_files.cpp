#include "phases/apply/joining_files.h"

#include <fmt/format.h>

#include <algorithm>

#include "host/mounts.h"
#include "phases/join/named_files.h"
#include "plan/machines/file_sets.h"

namespace kcluster {

void check_files_of_joining_control_planes(const MachinesFile& file, const Survey& survey,
                                           Fleet& fleet) {
  if (!survey.exists || file.ignores(kNamedFilesCheck)) return;
  std::vector<Finding> faults;
  for (const auto& machine : survey.machines) {
    if (!machine.spec.control_plane || !machine.facts || machine.is_member()) continue;
    const auto listed = files_set(file, machine.spec).files;
    for (const auto& needed : paths_named_by(file.config.cluster)) {
      const bool is_listed = std::ranges::any_of(
          listed, [&](const ManagedFile& each) { return lies_in(each.path, needed.path); });
      if (is_listed || !fleet.at(survey.leader).has(needed.path) ||
          fleet.at(machine.spec).has(needed.path))
        continue;
      faults.push_back(
          {Finding::Weight::error, machine.spec.name, "",
           fmt::format("it lacks {}, which {} needs", needed.path, needed.reason),
           fmt::format("copy it there from {}; or save a copy beside {}, and add to `files`: "
                       "{{path: {}, source: {}, role: control-plane}}",
                       survey.leader, survey.file_name, needed.path,
                       Path(needed.path).filename().string())});
    }
  }
  fleet.refuse_if_unfit(faults);
}

}  // namespace kcluster
