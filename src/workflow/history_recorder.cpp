#include "workflow/history_recorder.h"

#include <utility>

#include "base/attempt.h"

namespace kcluster {

HistoryRecorder::HistoryRecorder(HistoryEntry entry, Files& files, const Clock& clock)
    : files_(files), clock_(clock), entry_(std::move(entry)) {}

void HistoryRecorder::save() {
  if (file_.empty())
    file_ = append_history(entry_, files_);
  else
    update_history(file_, entry_, files_);
}

void HistoryRecorder::try_save() {
  attempt([&] { save(); });
}

void HistoryRecorder::begin() {
  const std::lock_guard guard(mutex_);
  if (!std::exchange(begun_, true)) try_save();
}

void HistoryRecorder::set_phase(const std::string& phase) {
  const std::lock_guard guard(mutex_);
  // Each write is synced to disk, so the many parts of a phase such as "certs" share one.
  const auto group = [](const std::string& name) { return name.substr(0, name.find('/')); };
  const auto previous = std::exchange(entry_.phase, phase);
  if (!file_.empty() && group(previous) != group(phase)) try_save();
}

void HistoryRecorder::note_change(const std::string& text) {
  const std::lock_guard guard(mutex_);
  entry_.changes.push_back(text);
}

void HistoryRecorder::invalidate(const std::vector<std::string>& ids) {
  const std::lock_guard guard(mutex_);
  begun_ = true;
  entry_.invalidates = ids;
  save();
}

void HistoryRecorder::end(HistoryEntry::State state) {
  const std::lock_guard guard(mutex_);
  entry_.state = state;
  entry_.ended = clock_.now();
  if (!file_.empty()) try_save();
}

}  // namespace kcluster
