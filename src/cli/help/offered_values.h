#pragma once
#include <string>
#include <vector>

#include "cli/help/outline.h"

namespace kcluster {

/// What a shell offers for a flag's value or for an argument.
struct OfferedValues {
  std::vector<std::string> words;
  bool files = false;
  bool machines = false;  ///< of the Machines file on the command line
};

OfferedValues offered_values(const Outline& command, const Outline::Option& option);

}  // namespace kcluster
