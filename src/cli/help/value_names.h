#pragma once
#include <string>
#include <string_view>

namespace kcluster {

/// What help calls a flag's value: "FILE" for "--config". A flag means the same in every command,
/// so one table serves all. `declared` is the parser's name, which counts if the command has set
/// it.
std::string value_name(std::string_view flag, std::string declared);

std::string upper_case(std::string text);  ///< ASCII only

}  // namespace kcluster
