#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json.h"
#include "host/clock.h"
#include "host/files.h"
#include "kubernetes/paths.h"

/// The commands that changed this node or its cluster. Each has a file of its own, so that commands
/// which need no node lock can append at the same time.
namespace kcluster {

inline const Path kHistoryDirectory = Path(paths::state) / "history";

struct HistoryEntry {
  enum class State { running, succeeded, failed, rolled_back, interrupted };

  std::string command;  ///< "kcluster upgrade apply"; no arguments, as they may hold secrets
  long pid = 0;
  Time started{};
  std::optional<Time> ended;  ///< nullopt: it is running, or was killed
  State state = State::running;
  std::string phase;  ///< the last one that began; empty if the command has no phases
  /// IDs of earlier transactions that can no longer be rolled back because of this command.
  std::vector<std::string> invalidates;
  std::string by = {};                    ///< the user; for a command with -f, "USER@HOST"
  std::string part_of = {};               ///< the command with -f that started it, and by whom
  std::vector<std::string> changes = {};  ///< what it has changed, one to a line

  /// Whether it stands for a whole command with -f.
  bool is_fleet_run() const { return command.ends_with(" -f"); }
};

/// "running", "succeeded", "failed", "rolled back" or "interrupted"
std::string_view state_name(HistoryEntry::State state);

/// As its file has it, and the reverse; nullopt if that is no entry.
Json history_document(const HistoryEntry& entry);
std::optional<HistoryEntry> parse_history_entry(const Json& document);

/// Oldest first. A running command whose process is gone counts as interrupted. Files that cannot
/// be parsed are left out.
std::vector<HistoryEntry> read_history(const Files& files);

/// Returns the new entry's file. Keeps the newest 20 entries of each command, so that a timer
/// cannot push out an upgrade, and all that invalidate a rollback.
Path append_history(const HistoryEntry& entry, Files& files);

/// Does nothing if the file is gone: `reset` removes the history while it runs.
void update_history(const Path& file, const HistoryEntry& entry, Files& files);

/// For the run of a command with -f, whose entry outlasts agents and reboots. Only a run that has
/// not ended gets a new entry, so that `reset` leaves none.
void record_fleet_run(const HistoryEntry& entry, Files& files);

/// Whether `apply` has ever worked on this node, so that its cluster has a Machines file.
bool was_set_up_from_file(const Files& files);

}  // namespace kcluster
