#pragma once
#include <string>
#include <vector>

namespace kcluster {

struct NamedPath {
  std::string path;
  /// The words show that it is run: it is the program of a part of a shell line, or the script that
  /// an interpreter gets. Any other may be run too, by a wrapper such as `flock` or `xargs`.
  bool is_run = false;
};

/// Every absolute path in a command, once.
std::vector<NamedPath> named_paths(const std::vector<std::string>& command);

struct FirstProgram {
  std::string name;        ///< as it is written: a path, or a name for the shell to look up
  bool is_script = false;  ///< an interpreter reads it, so it need not be executable
};

/// What a command needs in order to start: its first program, and a script or a path that this one
/// is given to run. It leaves out what the words do not settle, such as a name with a variable, and
/// the later commands of a shell line, which may depend on the earlier ones.
std::vector<FirstProgram> first_programs(const std::vector<std::string>& command);

}  // namespace kcluster
