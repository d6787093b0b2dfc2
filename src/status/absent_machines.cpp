#include "status/absent_machines.h"

#include "base/json_in.h"
#include "kubernetes/remedy_commands.h"

namespace kcluster {

std::string absence_words(const std::string& needs, const std::string& apply_command) {
  return "it has missed changes, and has yet to " + needs +
         "; when it can take part, run: " + apply_command;
}

std::vector<std::string> absent_machine_warnings(const Client& api) {
  const auto map = api.get_if_allowed(std::string("/api/v1/namespaces/kube-system/configmaps/") +
                                      kAbsentMachines)
                       .value_or(Json());
  std::vector<std::string> warnings;
  for (const auto& [name, needs] : value_in(map, "/data").items())
    warnings.push_back(name + ": " + absence_words(string_in(needs, ""), remedy_commands::apply));
  return warnings;
}

}  // namespace kcluster
