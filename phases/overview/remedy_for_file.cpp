#include "phases/overview/remedy_for_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "base/shell.h"
#include "base/text.h"
#include "kubernetes/remedy_commands.h"

namespace kcluster {
namespace {

bool has_plain_words(const std::string& command) {
  return std::ranges::all_of(command, [](unsigned char each) {
    return std::isalnum(each) != 0 ||
           std::string_view(" /.:_-").find(static_cast<char>(each)) != std::string_view::npos;
  });
}

std::string command_for_file(const std::string& command, const MachinesFile& file,
                             const std::string& machine) {
  if (command == remedy_commands::check) return file.command("check");
  if (machine.empty() || !command.starts_with(remedy_commands::revert) || !has_plain_words(command))
    return command;
  return fmt::format("{} --only {} -- {}", file.command("exec"), shell_word(machine), command);
}

}  // namespace

std::string remedy_for_file(const std::string& text, const MachinesFile& file,
                            const std::string& machine) {
  auto parts = split(text, '`');  // every second one is a command to paste
  for (std::size_t at = 1; at + 1 < parts.size(); at += 2)
    parts[at] = command_for_file(parts[at], file, machine);
  return replace_text(join(parts, "`"), remedy_commands::apply, file.command("apply"));
}

}  // namespace kcluster
