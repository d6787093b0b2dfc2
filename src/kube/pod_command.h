#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/json.h"

namespace kcluster {

/// The command line (command, then args) of a pod's container of that name; nullopt when it has no
/// such container.
std::optional<std::vector<std::string>> pod_command(const Json& pod, const std::string& container);

/// The flags that have a value, written as "--name=value" or as two words.
struct Flag {
  std::string name, value;
};
std::vector<Flag> flags_of(const std::vector<std::string>& command);

/// The value of one of them; the last one counts, as the components' own parser sees it.
std::optional<std::string> flag_value(const std::vector<std::string>& command,
                                      const std::string& name);

}  // namespace kcluster
