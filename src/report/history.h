#pragma once
#include <map>
#include <string>

#include "base/json.h"

namespace kcluster {

/// The table of `history`, from the list in its JSON.
std::string history_text(const Json& entries);

/// One table from the JSON of each machine's `history`. A run with -f has one row, and its steps
/// have none.
std::string fleet_history_text(const std::map<std::string, Json>& machines);

}  // namespace kcluster
