#pragma once
#include <atomic>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/files_above.h"
#include "workflow/healthy_record.h"

namespace kcluster {

/// Files through which kcluster's own changes reach the record of healthy files. The runner and the
/// agent put one below everything that they run. A failure of the record never fails a change.
///
/// Whoever writes or removes the record itself through these files has taken it over, as by
/// leave().
class HealthyRecordKeeper : public FilesAbove {
 public:
  HealthyRecordKeeper(Files& below, const Clock& clock) : FilesAbove(below), clock_(clock) {}

  /// Until end(), changes that bypass these files count too. For whoever has the node to itself and
  /// runs programs, such as a package manager.
  void follow_programs();
  /// The recorded add-ons are out of date once one of them is written.
  void note_api_write(const std::string& path);
  /// Success proves that the node works, so end() may begin a record. It does so only after a
  /// change, or if `resumes` says that an earlier run may have made them all.
  void vouch_for_node(bool resumes);
  /// From now on the record stays as it is. Call it before the first change.
  void leave() { has_left_ = true; }

  /// After a success the record takes the files that have changed. A failure that leaves changes
  /// behind removes the record, which would mix two states of the node. Then the next work can
  /// begin.
  void end(bool has_succeeded);

  bool write(const Path& path, std::string_view bytes, Mode mode) override;
  std::unique_ptr<NewFile> create(const Path& path, Mode mode) override;
  std::unique_ptr<NewFile> resume(const Path& path, Mode mode) override;
  void make_dir(const Path& path, unsigned mode) override { below_.make_dir(path, mode); }
  void own(const Path& path, unsigned uid, unsigned gid) override { below_.own(path, uid, gid); }
  void link(const Path& target, const Path& path) override;
  void move(const Path& from, const Path& to) override;
  void remove(const Path& path) override;
  void remove_tree(const Path& path) override;
  bool remove_left(const Path& path) override { return below_.remove_left(path); }

 private:
  /// What has happened since the last end().
  struct Work {
    std::optional<TrackedFiles> before;
    std::set<Path> touched;
    std::optional<HealthyRecord> suspended;  ///< it was read before the first tracked file changed
    bool has_touched_tracked = false, follows_programs = false, vouches = false, resumes = false;
  };

  void before_change(const Path& path);
  bool affects_tracked_file(const Path& path) const;
  std::vector<std::string> changed_paths(const TrackedFiles& now) const;
  void update(bool has_succeeded);

  const Clock& clock_;
  Work work_;
  std::atomic<bool> has_written_object_ = false;  ///< background phases write objects too
  bool has_left_ = false;
};

}  // namespace kcluster
