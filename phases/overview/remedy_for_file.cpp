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
           std::string_view(" /.:_=-").find(static_cast<char>(each)) != std::string_view::npos;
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

std::string remedy_for_file(const Remedy& remedy, const MachinesFile& file) {
  Remedy here{remedy_for_file(remedy.advice, file), remedy.command, remedy.node};
  const auto& first = file.machines.front().name;
  const auto& node = remedy.node.empty() ? first : remedy.node;
  const bool needs_node = !remedy.node.empty() || remedy.command.starts_with("kcluster ");
  if (!remedy.with_file.empty()) {
    here = {here.advice, file.command(remedy.with_file)};
  } else if (needs_node && std::ranges::count(file.machines, node, &MachineSpec::name) > 0) {
    const auto words =
        has_plain_words(remedy.command) ? remedy.command : "sh -c " + shell_quoted(remedy.command);
    here = {here.advice,
            fmt::format("{} --only {} -- {}", file.command("exec"), shell_word(node), words)};
  }
  return remedy_text(here, "");
}

}  // namespace kcluster
