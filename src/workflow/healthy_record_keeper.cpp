#include "workflow/healthy_record_keeper.h"

#include <algorithm>

#include "base/attempt.h"
#include "host/mounts.h"
#include "kubernetes/paths.h"
#include "observe/tracked_objects.h"

namespace kcluster {
namespace {

std::optional<std::string> tracked_text(const TrackedFiles& all, const std::string& path) {
  const auto found = all.find(path);
  return found == all.end() ? std::nullopt : std::optional(found->second.text);
}

/// `changed` may be a directory above the file, or what the file links to.
bool change_reaches(const Path& changed, const Path& file, const Files& files) {
  return lies_in(file, changed) || lies_in(files.resolved(file), changed);
}

}  // namespace

void HealthyRecordKeeper::follow_programs() {
  if (has_left_) return;
  if (!work_.before) work_.before = attempt([&] { return tracked_files(below_); }).value;
  work_.follows_programs = true;
}

void HealthyRecordKeeper::note_api_write(const std::string& path) {
  if (is_tracked_object_path(path)) has_written_object_ = true;
}

void HealthyRecordKeeper::vouch_for_node(bool resumes) {
  work_.vouches = true;
  work_.resumes = resumes;
}

void HealthyRecordKeeper::end(bool has_succeeded) {
  if (!has_left_ && (work_.before || has_written_object_)) attempt([&] { update(has_succeeded); });
  work_ = {};
  has_written_object_ = false;
}

bool HealthyRecordKeeper::write(const Path& path, std::string_view bytes, Mode mode) {
  const auto is_equal = [&] {
    const auto stat = below_.look(path);
    return stat && stat->kind == Stat::Kind::file && stat->size == bytes.size() &&
           Secret(below_.read(path).value_or("")).reveal() == bytes;
  };
  if (!has_left_ && attempt(is_equal).value != true) before_change(path);
  return below_.write(path, bytes, mode);
}

std::unique_ptr<NewFile> HealthyRecordKeeper::create(const Path& path, Mode mode) {
  before_change(path);
  return below_.create(path, mode);
}

std::unique_ptr<NewFile> HealthyRecordKeeper::resume(const Path& path, Mode mode) {
  before_change(path);
  return below_.resume(path, mode);
}

void HealthyRecordKeeper::link(const Path& target, const Path& path) {
  before_change(path);
  below_.link(target, path);
}

void HealthyRecordKeeper::move(const Path& from, const Path& to) {
  before_change(from);
  before_change(to);
  below_.move(from, to);
}

void HealthyRecordKeeper::remove(const Path& path) {
  if (attempt([&] { return below_.look(path).has_value(); }).value != false) before_change(path);
  below_.remove(path);
}

void HealthyRecordKeeper::remove_tree(const Path& path) {
  before_change(path);
  below_.remove_tree(path);
}

void HealthyRecordKeeper::before_change(const Path& path) {
  if (lies_in(paths::healthy_record, path)) leave();
  if (has_left_) return;
  attempt([&] {
    if (!work_.before && !below_.look(paths::healthy_record)) return;
    if (!work_.before) work_.before = tracked_files(below_);
    work_.touched.insert(path);
    if (work_.has_touched_tracked || !affects_tracked_file(path)) return;
    work_.has_touched_tracked = true;
    work_.suspended = read_healthy_record(below_);
    if (work_.suspended) suspend_healthy_record(*work_.suspended, below_);
  });
}

bool HealthyRecordKeeper::affects_tracked_file(const Path& path) const {
  return is_tracked_path(path) || std::ranges::any_of(*work_.before, [&](const auto& each) {
           return change_reaches(path, each.first, below_);
         });
}

std::vector<std::string> HealthyRecordKeeper::changed_paths(const TrackedFiles& now) const {
  std::vector<std::string> changed;
  if (!work_.before) return changed;
  const auto is_own_change = [&](const std::string& path) {
    return work_.follows_programs || std::ranges::any_of(work_.touched, [&](const Path& each) {
             return change_reaches(each, path, below_);
           });
  };
  for (const auto* all : {&now, &*work_.before})
    for (const auto& [path, file] : *all)
      if (tracked_text(now, path) != tracked_text(*work_.before, path) && is_own_change(path))
        changed.push_back(path);
  return changed;
}

void HealthyRecordKeeper::update(bool has_succeeded) {
  const auto now = tracked_files(below_);
  const auto changed = changed_paths(now);
  auto record = work_.has_touched_tracked ? work_.suspended : read_healthy_record(below_);
  // Another command has removed it, because it has changed files while the record was suspended.
  if (!below_.look(paths::healthy_record)) record.reset();
  const bool vouches = has_succeeded && work_.vouches;
  if (!record && vouches && (work_.resumes || !changed.empty()) &&
      now.contains(paths::kubelet_conf)) {
    write_healthy_record({clock_.now(), now}, below_);
    return;
  }
  if (!record || (!has_succeeded && !changed.empty())) {
    if (!changed.empty()) below_.remove(paths::healthy_record);
    return;
  }
  // Another control plane may have changed the add-ons for the same reason. They are then compared
  // with the configuration.
  const bool drops_objects =
      !record->objects.empty() && (vouches || has_written_object_ || !changed.empty());
  if (drops_objects) record->objects.clear();
  for (const auto& path : changed)
    if (now.contains(path))
      record->files[path] = now.at(path);
    else
      record->files.erase(path);
  if (work_.suspended || drops_objects || !changed.empty()) write_healthy_record(*record, below_);
}

}  // namespace kcluster
