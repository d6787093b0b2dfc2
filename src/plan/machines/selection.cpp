#include "plan/machines/selection.h"

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"

namespace kcluster {
namespace {

std::vector<std::string> terms_of(const MachineSpec& machine) {
  std::vector<std::string> terms{machine.name, machine.control_plane ? "control-plane" : "worker"};
  for (const auto& [key, value] : machine.labels.items())
    terms.push_back(key + "=" + string_in(value, ""));
  return terms;
}

void require_known(const std::vector<std::string>& terms, const std::string& flag,
                   const MachinesFile& file) {
  std::vector<std::string> known;
  for (const auto& machine : file.machines)
    std::ranges::move(terms_of(machine), std::back_inserter(known));
  for (const auto& term : terms) {
    if (std::ranges::count(known, term) > 0) continue;
    const auto near = did_you_mean(term, known);
    throw Error(
        flag + " \"" + term + "\" matches no machine of the file",
        near ? "did you mean " + *near + "?"
             : "use a machine's name, its role, or one of its labels in the file as KEY=VALUE",
        Exit::usage);
  }
}

}  // namespace

std::set<std::string> left_out_machines(const MachinesFile& file,
                                        const MachineSelection& selection) {
  require_known(selection.only, "--only", file);
  require_known(selection.except, "--except", file);
  std::set<std::string> left_out;
  for (const auto& machine : file.machines) {
    const auto own = terms_of(machine);
    const auto matches = [&](const std::vector<std::string>& terms) {
      return std::ranges::find_first_of(own, terms) != own.end();
    };
    if ((!selection.only.empty() && !matches(selection.only)) || matches(selection.except))
      left_out.insert(machine.name);
  }
  if (left_out.size() == file.machines.size())
    throw Error("--only and --except leave no machine", "select at least one", Exit::usage);
  return left_out;
}

}  // namespace kcluster
