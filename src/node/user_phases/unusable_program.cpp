#include "node/user_phases/unusable_program.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/shell.h"
#include "host/output_file.h"
#include "node/user_phases/named_programs.h"

namespace kcluster {
namespace {

struct ProgramFault {
  std::string what, remedy;
};

std::optional<ProgramFault> fault_of(const FirstProgram& program, const Path& directory,
                                     const Ports& ports) {
  constexpr unsigned kAnybodyRuns = 0111;
  if (!program.is_script && program.name.find('/') == std::string::npos) {
    // Only the shell knows its builtins and keywords.
    const auto lookup = ports.system.ask(
        {"env", "--chdir=" + directory.string(), "sh", "-c", R"(command -v "$0")", program.name});
    if (lookup.exit == 0) return std::nullopt;
    if (ports.files.look(directory / program.name))
      return ProgramFault{program.name + ", which is not in your PATH",
                          "write it as ./" + program.name};
    return ProgramFault{program.name + ", which is not in your PATH",
                        "correct its name, or install it"};
  }
  const auto path = ports.files.resolved(directory / program.name);
  const auto shown = (directory / program.name).lexically_normal().string();
  // Behind sudo it may lie in a directory that this user cannot read.
  const auto stat = attempt([&] { return ports.files.look(path); });
  if (!stat) return std::nullopt;
  if (!*stat || (*stat)->kind == Stat::Kind::link)
    return ProgramFault{shown + ", which does not exist", "correct its path"};
  if (program.is_script) return std::nullopt;
  if (has_windows_line_ends(path, ports.files))
    return ProgramFault{shown + ", which has Windows line ends (CRLF)", convert_line_ends(shown)};
  if ((*stat)->kind == Stat::Kind::folder)
    return ProgramFault{shown + ", which is a directory", "correct its path"};
  if (((*stat)->mode & kAnybodyRuns) != 0) return std::nullopt;
  return ProgramFault{shown + ", which is not executable", "`chmod +x " + shell_word(shown) + "`"};
}

}  // namespace

bool has_windows_line_ends(const Path& script, const Files& files) {
  constexpr std::size_t kLongestFirstLine = 256;
  const auto head = attempt([&] {
    const auto bytes = files.open(script);
    return bytes ? first_bytes(*bytes, kLongestFirstLine) : "";
  });
  return head && head->starts_with("#!") && head->substr(0, head->find('\n')).ends_with('\r');
}

std::string convert_line_ends(const Path& script) {
  return "`sed -i 's/\\r$//' " + shell_word(script.string()) + "`";
}

std::optional<Finding> unusable_program(const UserProgram& program, const Path& directory,
                                        const Ports& ports) {
  for (const auto& [who, command] :
       {std::pair{"it", &program.run}, std::pair{"its undo", &program.undo}})
    for (const auto& each : first_programs(*command))
      if (const auto fault = fault_of(each, directory, ports))
        return Finding{Finding::Weight::error, "hook " + program.name, "",
                       fmt::format("{} runs {}", who, fault->what), fault->remedy};
  return std::nullopt;
}

}  // namespace kcluster
