#pragma once
#include <mutex>
#include <string>
#include <vector>

#include "workflow/history.h"

namespace kcluster {

/// Keeps the running command's entry in the history up to date. Any thread may call it. Only
/// invalidate() fails if the entry cannot be written: a repair has to work on a full disk.
class HistoryRecorder {
 public:
  HistoryRecorder(HistoryEntry entry, Files& files, const Clock& clock);

  /// Appends the entry. Only the first call counts.
  void begin();
  void set_phase(const std::string& phase);
  void note_change(const std::string& text);
  void invalidate(const std::vector<std::string>& ids);
  /// Does nothing for a command that never began to change anything.
  void end(HistoryEntry::State state);

 private:
  void save();
  void try_save();

  std::mutex mutex_;
  Files& files_;
  const Clock& clock_;
  HistoryEntry entry_;
  bool begun_ = false;
  Path file_;  ///< empty until the entry was written
};

}  // namespace kcluster
