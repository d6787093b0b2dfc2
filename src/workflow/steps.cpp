#include "workflow/steps.h"

#include <algorithm>
#include <iterator>

#include "base/error.h"
#include "base/text.h"

namespace kcluster {
namespace {

void check_name(const std::string& name, const std::vector<RowName>& rows) {
  if (name.substr(0, name.find('/')) == kUserPhases &&
      std::ranges::count(rows, kUserPhases, &RowName::path) == 0)
    return;
  std::vector<std::string> known;
  for (const auto& row : rows) {
    known.push_back(row.path);
    if (row.group) known.push_back(row.path + "/all");
  }
  if (std::find(known.begin(), known.end(), name) != known.end()) return;
  const auto near = did_you_mean(name, known);
  throw Error("there is no phase " + name,
              near ? "did you mean " + *near + "?" : "the command's --help lists them",
              Exit::usage);
}

}  // namespace

// "certs/all" is kubeadm's other way to say "certs".
bool names_phase(const std::string& name, const std::string& path) {
  const std::string group = path.substr(0, path.find('/'));
  return name == path || name == group || name == group + "/all";
}

bool selected(const Selection& selection, const std::string& path) {
  const auto skipped = [&](const std::string& name) { return names_phase(name, path); };
  if (std::any_of(selection.skip.begin(), selection.skip.end(), skipped)) return false;
  return selection.only.empty() || names_phase(selection.only, path);
}

void check_names(const Selection& selection, const std::vector<RowName>& rows) {
  if (!selection.only.empty()) check_name(selection.only, rows);
  for (const auto& name : selection.skip) check_name(name, rows);
}

}  // namespace kcluster
