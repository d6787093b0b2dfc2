#include "node/user_phases/program.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/shell.h"
#include "base/text.h"
#include "diagnosis/mask.h"
#include "host/await.h"
#include "node/user_phases/named_programs.h"

namespace kcluster {
namespace {

constexpr int kTimedOut = 124, kNotExecutable = 126, kNotFound = 127;
constexpr Seconds kBetweenAttempts{2};

std::string program_input(const UserProgram& program, ProgramAction action,
                          const PhaseFacts& facts) {
  Json input{{"name", program.name},
             {"action", action == ProgramAction::run ? "run" : "undo"},
             {"node", Json::object()}};
  for (const auto& [pointer, value] : {std::pair{"/command", &facts.command},
                                       {"/when", &facts.moment},
                                       {"/node/name", &facts.node},
                                       {"/node/role", &facts.role},
                                       {"/node/address", &facts.address},
                                       {"/kubernetesVersion", &facts.version},
                                       {"/previousKubernetesVersion", &facts.previous_version}})
    if (!value->empty()) input[Json::json_pointer(pointer)] = *value;
  return input.dump();
}

/// `timeout` comes first, so that it leads the process group and ends all that the program began.
std::vector<std::string> bounded_command(const std::vector<std::string>& command,
                                         const std::string& input, const std::string& node,
                                         Seconds limit, const Path& directory) {
  std::vector<std::string> argv{"timeout", "--kill-after=5", std::to_string(limit.count())};
  argv.insert(argv.end(), {"env", "--chdir=" + directory.string(), "KCLUSTER_NODE=" + node});
  argv.insert(argv.end(), {"sh", "-c", R"(input=$1; shift; printf '%s\n' "$input" | "$@" 2>&1)"});
  argv.insert(argv.end(), {"sh", input});
  argv.insert(argv.end(), command.begin(), command.end());
  return argv;
}

std::string last_lines_of(const Outcome& outcome) {
  constexpr std::size_t kLines = 10, kWidth = 300;
  auto lines = split(trim(mask_text(outcome.out + outcome.err)), '\n');
  std::erase(lines, "");
  std::string text;
  for (auto i = lines.size() - std::min(lines.size(), kLines); i < lines.size(); ++i)
    text += "\n    " + lines[i].substr(0, kWidth);
  return text.empty() ? "" : ":" + text;
}

std::string how_it_failed(const Outcome& outcome, Seconds timeout) {
  return (outcome.exit == kTimedOut ? "timed out after " + in_words(timeout)
                                    : fmt::format("failed with exit code {}", outcome.exit)) +
         last_lines_of(outcome);
}

void require_only_root_writes(const Path& place, const Path& path, const Files& files) {
  constexpr unsigned kGroupWrites = 020, kOthersWrite = 002;
  const auto stat = files.look(place);
  if (!stat || stat->kind == Stat::Kind::link) return;
  if (stat->uid == 0 &&
      (stat->mode & (stat->gid == 0 ? kOthersWrite : kOthersWrite | kGroupWrites)) == 0)
    return;
  throw Error(
      fmt::format("kcluster would run {} as root, but others can change {}", path.string(),
                  place == path ? "it" : place.string()),
      fmt::format("move it, or: chown root: {0} && chmod go-w {0}", shell_word(place.string())),
      Exit::usage);
}

}  // namespace

void require_only_root_changes(const Path& path, const Files& files) {
  Path place;
  for (const auto& part : path) {
    place /= part;
    Path target;  // each link on the way leads through other directories
    for (const auto& each : files.resolved(place))
      require_only_root_writes(target /= each, path, files);
  }
}

std::string program_path(const std::vector<std::string>& command) {
  if (command.empty()) return {};
  const bool by_shell = command.size() == 3 && command[0] == "sh" && command[1] == "-c";
  const auto program =
      by_shell ? command[2].substr(0, command[2].find_first_of(" \t\n;|&")) : command[0];
  return program.starts_with('/') ? program : "";
}

void require_trusted_program(const std::vector<std::string>& command, const Files& files) {
  for (const auto& path : named_programs(command)) require_only_root_changes(path, files);
}

void run_user_program(const UserProgram& program, ProgramAction action, const PhaseFacts& facts,
                      Ports& ports, const Path& directory) {
  const auto& command = action == ProgramAction::run ? program.run : program.undo;
  const auto title = (action == ProgramAction::run ? "" : "the undo of ") + program.name;
  const auto timeout = std::chrono::ceil<Seconds>(program.timeout);
  const auto deadline = ports.clock.now() + timeout;
  const auto left = [&] { return std::chrono::ceil<Seconds>(deadline - ports.clock.now()); };
  const auto once = [&] {
    return ports.system.run(bounded_command(command, program_input(program, action, facts),
                                            facts.node, std::max(left(), Seconds(1)), directory));
  };
  auto outcome = once();
  while (program.retry && outcome.exit != 0 && outcome.exit != kNotExecutable &&
         outcome.exit != kNotFound && outcome.exit != kTimedOut) {
    tell(ports.tell, {Event::Kind::waiting, title, fmt::format("exit code {}", outcome.exit)});
    pause(ports.clock, kBetweenAttempts);
    const auto next = left() > Seconds(0) ? once() : Outcome{kTimedOut};
    // An attempt that was cut short says less than the one before.
    outcome = next.exit == kTimedOut ? Outcome{kTimedOut, outcome.out, outcome.err} : next;
  }
  if (outcome.exit != 0)
    throw Error(title + " " + how_it_failed(outcome, timeout),
                "fix that, and run the same command again");
}

std::string run_user_check(const UserProgram& check, const PhaseFacts& facts,
                           const System& system) {
  const auto timeout = std::chrono::ceil<Seconds>(check.timeout);
  const auto outcome = system.ask(bounded_command(
      check.run, program_input(check, ProgramAction::run, facts), facts.node, timeout, "/"));
  return outcome.exit == 0 ? "" : how_it_failed(outcome, timeout);
}

}  // namespace kcluster
