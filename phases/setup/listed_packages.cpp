#include "phases/setup/listed_packages.h"

#include <algorithm>

#include "base/error.h"
#include "base/text.h"
#include "manifest/template.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

/// The script comes as input, since a dry run installs nothing.
std::string call_script(const char* function, const std::vector<std::string>& packages,
                        Remote& remote) {
  std::vector<std::string> command{"bash", "-c", R"(. ./input && "$0" "$@")", function};
  command.insert(command.end(), packages.begin(), packages.end());
  const auto ending = remote.run_program(command, find_template("setup-common.sh").text);
  require_success(ending);
  return ending.out;
}

}  // namespace

std::vector<std::string> lacking_packages(const std::vector<std::string>& packages,
                                          Remote& remote) {
  if (packages.empty()) return {};
  const auto named = split(call_script("print_lacking", packages, remote), '\n');
  auto lacking = packages;
  std::erase_if(lacking, [&](const auto& each) { return std::ranges::count(named, each) == 0; });
  return lacking;
}

void find_due_packages(const MachinesFile& file, SeenMachine& machine, Remote& remote) {
  machine.due_packages = lacking_packages(file.setup.packages, remote);
  if (machine.due_packages.empty()) return;
  if (!file.install_packages)
    throw Error("it lacks " + join(machine.due_packages, ", "),
                "install that, or set `install: packages`");
  // apt may need the proxy that this run sets up.
  if (!file.is_offline() && !machine.due_file_sets.contains(kProxySet))
    call_script("check_listed", machine.due_packages, remote);
}

}  // namespace kcluster
