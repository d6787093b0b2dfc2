#include "workflow/history.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"

namespace kcluster {
namespace {

constexpr std::string_view kStateNames[] = {"running", "succeeded", "failed", "rolled back",
                                            "interrupted"};
constexpr std::size_t kEntriesKept = 20;
constexpr std::size_t kNumberDigits = 9;

/// Names are NUMBER-PID-COMMAND.json. They are numbered because the clock may go back.
std::vector<std::string> entry_names(const Files& files) {
  auto names = files.list(kHistoryDirectory).value_or(std::vector<std::string>{});
  std::erase_if(names, [](const std::string& name) {
    return name.find_first_not_of("0123456789") != kNumberDigits || !name.ends_with(".json");
  });
  std::ranges::sort(names);
  return names;
}

std::string_view command_in(std::string_view name) {
  return name.substr(name.find('-', kNumberDigits + 1) + 1);
}

std::optional<HistoryEntry> read_entry(const std::string& name, const Files& files) {
  return parse_history_entry(parse_json(files.read(kHistoryDirectory / name).value_or("")));
}

void write_entry(const Path& file, const HistoryEntry& entry, Files& files) {
  files.write(file,
              history_document(entry).dump(2, ' ', false, Json::error_handler_t::replace) + "\n",
              {0600});
}

/// After a reboot another program may have the PID, so its arguments have to match too.
bool is_alive(const HistoryEntry& entry, const Files& files) {
  const auto text =
      attempt([&] { return files.read(fmt::format("/proc/{}/cmdline", entry.pid)).value_or(""); });
  const bool is_remote = entry.is_fleet_run() || entry.command == "kcluster exec";
  const auto word = is_remote ? "agent" : split(entry.command, ' ').back();
  return text && std::ranges::count(split(*text, '\0'), word) > 0;
}

void prune(const std::vector<std::string>& names, std::string_view command, Files& files) {
  std::size_t kept = 1;  // the new entry
  for (auto name = names.rbegin(); name != names.rend(); ++name) {
    if (command_in(*name) != command || ++kept <= kEntriesKept) continue;
    const auto entry = read_entry(*name, files);
    if (entry && entry->invalidates.empty()) files.remove(kHistoryDirectory / *name);
  }
}

}  // namespace

std::string_view state_name(HistoryEntry::State state) {
  return kStateNames[static_cast<std::size_t>(state)];
}

Json history_document(const HistoryEntry& entry) {
  return {{"command", entry.command},
          {"pid", entry.pid},
          {"started", rfc3339(entry.started)},
          {"ended", entry.ended ? Json(rfc3339(*entry.ended)) : Json()},
          {"state", state_name(entry.state)},
          {"phase", entry.phase},
          {"invalidates", entry.invalidates},
          {"by", entry.by},
          {"partOf", entry.part_of},
          {"changes", entry.changes}};
}

std::optional<HistoryEntry> parse_history_entry(const Json& document) {
  const auto* state = std::ranges::find(kStateNames, string_in(document, "/state"));
  const auto started = parse_time(string_in(document, "/started"));
  const auto& pid = value_in(document, "/pid");
  if (state == std::end(kStateNames) || !started || !pid.is_number_integer()) return std::nullopt;
  HistoryEntry entry{.command = string_in(document, "/command"),
                     .pid = pid.get<long>(),
                     .started = *started,
                     .ended = parse_time(string_in(document, "/ended")),
                     .state = static_cast<HistoryEntry::State>(state - std::begin(kStateNames)),
                     .phase = string_in(document, "/phase"),
                     .by = string_in(document, "/by"),
                     .part_of = string_in(document, "/partOf")};
  for (const auto& id : list_in(document, "/invalidates"))
    if (id.is_string()) entry.invalidates.push_back(id.get<std::string>());
  for (const auto& change : list_in(document, "/changes"))
    entry.changes.push_back(string_in(change, ""));
  return entry;
}

std::vector<HistoryEntry> read_history(const Files& files) {
  std::vector<HistoryEntry> entries;
  for (const auto& name : entry_names(files)) {
    auto entry = read_entry(name, files);
    if (!entry) continue;
    if (entry->state == HistoryEntry::State::running && !is_alive(*entry, files))
      entry->state = HistoryEntry::State::interrupted;
    entries.push_back(std::move(*entry));
  }
  return entries;
}

Path append_history(const HistoryEntry& entry, Files& files) {
  const auto names = entry_names(files);
  const auto number = names.empty() ? 1 : std::stol(names.back()) + 1;
  const auto words = split(entry.command.substr(entry.command.find(' ') + 1), ' ');
  const auto name =
      fmt::format("{:0{}}-{}-{}.json", number, kNumberDigits, entry.pid, join(words, "-"));
  files.make_dir(paths::state, 0700);
  files.make_dir(kHistoryDirectory, 0700);
  write_entry(kHistoryDirectory / name, entry, files);
  prune(names, command_in(name), files);
  return kHistoryDirectory / name;
}

void update_history(const Path& file, const HistoryEntry& entry, Files& files) {
  if (files.look(file)) write_entry(file, entry, files);
}

void record_fleet_run(const HistoryEntry& entry, Files& files) {
  for (const auto& name : entry_names(files))
    if (const auto known = read_entry(name, files); known && !known->ended &&
                                                    known->started == entry.started &&
                                                    known->command == entry.command)
      return write_entry(kHistoryDirectory / name, entry, files);
  if (!entry.ended) append_history(entry, files);
}

bool was_set_up_from_file(const Files& files) {
  const auto history = attempt([&] { return read_history(files); });
  return history && std::ranges::any_of(*history, [](const HistoryEntry& each) {
           return each.command == "kcluster apply -f" ||
                  each.part_of.find("kcluster apply") != std::string::npos;
         });
}

}  // namespace kcluster
