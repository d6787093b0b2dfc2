#pragma once
#include <string>
#include <vector>

namespace kcluster {

/// The absolute paths of what a command runs, as far as its words show: the program of each part of
/// a shell line, also behind `env` or `sudo`, and the script that an interpreter gets.
std::vector<std::string> named_programs(const std::vector<std::string>& command);

struct FirstProgram {
  std::string name;        ///< as it is written: a path, or a name for the shell to look up
  bool is_script = false;  ///< an interpreter reads it, so it need not be executable
};

/// What a command needs in order to start: its first program, and a script or a path that this one
/// is given to run. It leaves out what the words do not settle, such as a name with a variable, and
/// the later commands of a shell line, which may depend on the earlier ones.
std::vector<FirstProgram> first_programs(const std::vector<std::string>& command);

}  // namespace kcluster
