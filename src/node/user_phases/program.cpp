#include "node/user_phases/program.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/shell.h"
#include "base/text.h"
#include "diagnosis/mask.h"
#include "host/await.h"
#include "node/user_phases/named_programs.h"
#include "node/user_phases/unusable_program.h"

namespace kcluster {
namespace {

constexpr int kEndedByTimeout = 124, kNotExecutable = 126, kNotFound = 127, kKilled = 137;
constexpr Seconds kBetweenAttempts{2};

/// Gives the program its input. After a timeout or an interruption, what the program has started
/// gets three seconds to end, and is then killed. KCLUSTER_RUN also marks what has left the group.
constexpr const char* kSupervisor =
    R"sh(input=$1; shift; run=$$-$(date +%s); )sh"
    R"sh(pids_of_run() { grep -lszx KCLUSTER_RUN=$run /proc/[0-9]*/environ | cut -d/ -f3; }; )sh"
    R"sh(trap 'for _ in 1 2 3; do [ -z "$(pids_of_run)" ] || sleep 1; done; )sh"
    R"sh(kill -KILL $(pids_of_run) 0' TERM; )sh"
    R"sh(exec 2>/dev/null; printf '%s\n' "$input" | KCLUSTER_RUN=$run "$@" 2>&1)sh";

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
  argv.insert(argv.end(), {"sh", "-c", kSupervisor, "sh", input});
  argv.insert(argv.end(), command.begin(), command.end());
  return argv;
}

/// A progress bar is one long line, and the error stands at its end.
std::string shortened(const std::string& line) {
  constexpr std::size_t kEachEnd = 150;
  if (line.size() <= 2 * kEachEnd) return line;
  return line.substr(0, kEachEnd) + " ... " + line.substr(line.size() - kEachEnd);
}

std::string last_lines_of(const Outcome& outcome) {
  constexpr std::size_t kLines = 10;
  auto lines = split(trim(mask_text(outcome.out + outcome.err)), '\n');
  std::erase(lines, "");
  std::string text;
  for (auto i = lines.size() - std::min(lines.size(), kLines); i < lines.size(); ++i)
    text += "\n    " + shortened(lines[i]);
  return text.empty() ? "" : ":" + text;
}

/// The program itself may exit with the codes of `timeout`, so the clock has to agree.
bool has_timed_out(const Outcome& outcome, Time deadline, const Clock& clock) {
  return (outcome.exit == kEndedByTimeout || outcome.exit == kKilled) && clock.now() >= deadline;
}

std::string timeout_text(const Outcome& outcome, Seconds timeout) {
  return "timed out after " + in_words(timeout) + last_lines_of(outcome);
}

std::string failure_text(const Outcome& outcome) {
  return fmt::format("failed with exit code {}{}", outcome.exit, last_lines_of(outcome));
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

/// On a shared folder or a FAT disk, every file is executable.
bool may_be_program(const Path& path, const Files& files) {
  constexpr const char* kDataEndings[] = {".yaml", ".yml", ".json", ".toml",
                                          ".conf", ".log", ".txt"};
  const auto stat =
      attempt([&] { return files.look(files.resolved(path)); }).value.value_or(std::nullopt);
  return stat && stat->kind == Stat::Kind::file && (stat->mode & 0111U) != 0 &&
         std::ranges::count(kDataEndings, path.extension().string()) == 0;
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

void require_trusted_program(const std::vector<std::string>& command, const Files& files) {
  for (const auto& [path, is_run] : named_paths(command))
    if (is_run || may_be_program(path, files)) require_only_root_changes(path, files);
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
  bool timed_out = has_timed_out(outcome, deadline, ports.clock);
  while (program.retry && !timed_out && outcome.exit != 0 && outcome.exit != kNotExecutable &&
         outcome.exit != kNotFound) {
    tell(ports.tell, {Event::Kind::waiting, title, fmt::format("exit code {}", outcome.exit)});
    pause(ports.clock, kBetweenAttempts);
    auto next = left() > Seconds(0) ? once() : Outcome{kEndedByTimeout};
    timed_out = has_timed_out(next, deadline, ports.clock);
    if (!timed_out) outcome = std::move(next);  // an attempt that was cut short says less
  }
  if (outcome.exit == kNotFound || outcome.exit == kNotExecutable)
    for (const auto& each : first_programs(command))
      if (const auto script = (directory / each.name).lexically_normal();
          has_windows_line_ends(script, ports.files))
        throw Error(fmt::format("{} cannot run {}, which has Windows line ends (CRLF)", title,
                                script.string()),
                    convert_line_ends(script));
  if (outcome.exit != 0)
    throw Error(title + " " + (timed_out ? timeout_text(outcome, timeout) : failure_text(outcome)),
                "fix that, and run the same command again");
}

std::string run_user_check(const UserProgram& check, const PhaseFacts& facts, const System& system,
                           const Clock& clock) {
  const auto timeout = std::chrono::ceil<Seconds>(check.timeout);
  const auto deadline = clock.now() + timeout;
  const auto outcome = system.ask(bounded_command(
      check.run, program_input(check, ProgramAction::run, facts), facts.node, timeout, "/"));
  if (outcome.exit == 0) return {};
  return has_timed_out(outcome, deadline, clock) ? timeout_text(outcome, timeout)
                                                 : failure_text(outcome);
}

}  // namespace kcluster
