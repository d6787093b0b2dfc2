#pragma once
#include <string>
#include <vector>

namespace kcluster {

/// The absolute paths of what a command runs, as far as its words show: the program of each part of
/// a shell line, also behind `env` or `sudo`, and the script that an interpreter gets.
std::vector<std::string> named_programs(const std::vector<std::string>& command);

}  // namespace kcluster
