#include "report/history.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "host/clock.h"
#include "host/rfc3339.h"
#include "report/columns.h"

namespace kcluster {
namespace {

std::vector<std::string> history_row(const Json& entry) {
  const auto started = parse_time(string_in(entry, "/started"));
  const auto ended = parse_time(string_in(entry, "/ended"));
  const auto state = string_in(entry, "/state");
  const auto run = string_in(entry, "/partOf");
  return {string_in(entry, "/started"),
          started && ended
              ? fmt::format("{} s", std::chrono::floor<Seconds>(*ended - *started).count())
              : "-",
          string_in(entry, "/command"),
          state,
          or_dash(state == "succeeded" ? "" : string_in(entry, "/phase")),
          or_dash(run.empty() ? string_in(entry, "/by") : run)};
}

/// A control plane that was rebooting or lost has missed how the run went on.
int progress_of(const Json& entry) {
  return !value_in(entry, "/ended").is_null() ? 2 : string_in(entry, "/state") == "running" ? 1 : 0;
}

/// Each entry's changes stand below its row.
std::string with_changes(const Rows& rows, const std::vector<Json>& entries) {
  constexpr std::size_t kMostShown = 8;
  auto lines = split(columns(rows), '\n');
  for (std::size_t at = 0; at < entries.size(); ++at) {
    const auto& changes = list_in(entries[at], "/changes");
    for (std::size_t each = 0; each < std::min(changes.size(), kMostShown); ++each)
      lines[at + 1] += "\n  - " + replace_text(string_in(changes[each], ""), "\n", " ");
    if (changes.size() > kMostShown)
      lines[at + 1] +=
          fmt::format("\n  and {} more; -o json lists all", changes.size() - kMostShown);
  }
  return join(lines, "\n");
}

}  // namespace

std::string history_text(const Json& entries) {
  Rows rows{{"STARTED", "TOOK", "COMMAND", "STATE", "PHASE", "BY"}};
  for (const auto& entry : entries) rows.push_back(history_row(entry));
  return entries.empty() ? "no command is recorded on this node\n"
                         : with_changes(rows, {entries.begin(), entries.end()});
}

std::string fleet_history_text(const std::map<std::string, Json>& machines) {
  std::map<std::vector<std::string>, Json> merged;  // by start, machine and command
  for (const auto& [machine, result] : machines)
    for (const auto& entry : list_in(result, "/history")) {
      if (!string_in(entry, "/partOf").empty()) continue;
      const auto command = string_in(entry, "/command");
      auto& known = merged[{string_in(entry, "/started"),
                            command.ends_with(" -f") ? "all" : machine, command}];
      if (known.is_null() || progress_of(entry) > progress_of(known)) known = entry;
    }
  Rows rows{{"MACHINE", "STARTED", "TOOK", "COMMAND", "STATE", "PHASE", "BY"}};
  std::vector<Json> entries;
  for (const auto& [key, entry] : merged) {
    entries.push_back(entry);
    auto& row = rows.emplace_back(history_row(entry));
    row.insert(row.begin(), key[1]);
  }
  auto text =
      merged.empty() ? "no command is recorded on these machines\n" : with_changes(rows, entries);
  for (const auto& [machine, result] : machines)
    if (const auto why = string_in(result, "/unfinished/message"); !why.empty())
      text +=
          fmt::format("{}: {}\n  try: {}\n", machine, why, string_in(result, "/unfinished/remedy"));
  return text;
}

}  // namespace kcluster
