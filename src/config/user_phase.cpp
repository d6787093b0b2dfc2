#include "config/user_phase.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "config/check.h"
#include "config/duration.h"
#include "config/machines.h"
#include "config/schema.h"

namespace kcluster {
namespace {

constexpr Duration kUsualCheck = std::chrono::seconds(30), kLongestCheck = std::chrono::seconds(50);

/// It becomes a file name, and an item in comma-separated flags.
bool is_phase_name(const std::string& name) {
  constexpr std::size_t kLongest = 63;
  const auto is_plain = [](unsigned char each) { return std::isalnum(each) != 0 || each == '-'; };
  return !name.empty() && name.size() <= kLongest && name.front() != '-' && name != "all" &&
         std::ranges::all_of(name, is_plain);
}

std::vector<std::string> strings_at(const Json& value) {
  if (value.is_string()) return {value.get<std::string>()};
  std::vector<std::string> all;
  for (const auto& each : list_in(value, "")) all.push_back(string_in(each, ""));
  return all;
}

std::vector<std::string> command_line(const Json& value) {
  if (!value.is_string()) return strings_at(value);
  if (value.get<std::string>().empty()) return {};
  return {"sh", "-c", value.get<std::string>()};
}

void place_phase(const YamlDocument& yaml, UserPhase& phase, Faults& faults) {
  const auto before = string_in(yaml.root, "/before"), after = string_in(yaml.root, "/after");
  if (before.empty() == after.empty())
    faults.error(yaml, "", "needs exactly one of before and after",
                 "name a phase from the command's --help");
  phase.place = before.empty() ? UserPhase::Place::after : UserPhase::Place::before;
  phase.anchor = before + after;
}

void limit_check(const YamlDocument& yaml, UserPhase& check, Faults& faults) {
  if (value_in(yaml.root, "/timeout").is_null()) check.timeout = kUsualCheck;
  if (check.timeout > kLongestCheck)
    faults.error(yaml, "/timeout", "a check may take 50s at most",
                 "to wait for something, use a Phase with `retry: true`");
}

UserPhase decode_user_phase(YamlDocument yaml, Faults& faults) {
  const auto kind = string_in(yaml.root, "/kind");
  const bool is_check = kind == preflight_check_kind().name;
  if (string_in(yaml.root, "/apiVersion") != kMachinesApi || (!is_check && kind != "Phase")) {
    faults.error(yaml, "", "is neither a Phase nor a PreflightCheck",
                 fmt::format("begin it with `apiVersion: {}` and `kind: Phase`", kMachinesApi));
    return {};
  }
  const auto& schema = is_check ? preflight_check_kind() : phase_kind();
  take_scalars_as_written(schema, yaml);
  check(schema, yaml, faults);
  UserPhase phase{decode_user_program(yaml, "", faults),
                  strings_at(value_in(yaml.root, "/command"))};
  phase.source = fmt::format("{}:{}", faults.source(), yaml.line);
  if (phase.commands.empty())
    faults.error(yaml, "/command", "is missing", "name a command, such as join");
  is_check ? limit_check(yaml, phase, faults) : place_phase(yaml, phase, faults);
  return phase;
}

}  // namespace

std::string_view moment_name(Hook::Moment moment) {
  constexpr std::string_view kNames[] = {"beforeJoin", "beforeDrain", "afterReady"};
  return kNames[static_cast<std::size_t>(moment)];
}

UserProgram decode_user_program(const YamlDocument& yaml, const std::string& pointer,
                                Faults& faults) {
  const auto& given = value_in(yaml.root, pointer);
  UserProgram program{string_in(given, "/name"), string_in(given, "/summary"),
                      command_line(value_in(given, "/run")),
                      command_line(value_in(given, "/undo"))};
  program.retry = value_in(given, "/retry") == true;
  if (!is_phase_name(program.name))
    faults.error(yaml, pointer + "/name",
                 program.name.empty() ? "is missing" : "invalid name \"" + program.name + "\"",
                 "use up to 63 letters, digits and '-', other than \"all\"");
  if (std::ranges::any_of(program.summary, [](unsigned char each) { return each < ' '; }))
    faults.error(yaml, pointer + "/summary", "contains a line break or a control character",
                 "write it on one line");
  if (program.run.empty() || program.run.front().empty())
    faults.error(yaml, pointer + "/run", "is missing",
                 "give a shell command, or a program and its arguments as a list");
  if (const auto timeout = parse_duration(string_in(given, "/timeout"))) program.timeout = *timeout;
  if (program.timeout < std::chrono::seconds(1))
    faults.error(yaml, pointer + "/timeout", "is shorter than a second", "use one such as 10m");
  return program;
}

bool has_user_phases(std::string_view text, const std::string& source) {
  const std::vector<std::string> kinds{std::string(phase_kind().name),
                                       std::string(preflight_check_kind().name)};
  return std::ranges::any_of(read_yaml(text, source), [&](const YamlDocument& yaml) {
    return did_you_mean(string_in(yaml.root, "/kind"), kinds).has_value();
  });
}

std::vector<UserPhase> load_user_phases(std::string_view text, const std::string& source) {
  Faults faults(source);
  std::vector<UserPhase> phases;
  for (const auto& yaml : read_yaml(text, source))
    phases.push_back(decode_user_phase(yaml, faults));
  faults.settle();
  return phases;
}

}  // namespace kcluster
