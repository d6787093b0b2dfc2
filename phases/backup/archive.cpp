#include "phases/backup/archive.h"

#include <algorithm>
#include <array>

#include "archive/archive.h"
#include "host/rfc3339.h"

namespace kcluster {
namespace {

constexpr std::uint64_t kFiles = 64 << 20;  // bytes that the node's files may take, roughly

void add_files(const ArchivePlan& plan, const Files& files, ArchiveWriter& writer) {
  for (const auto& path : plan.files) {
    const auto bytes = files.read(path);
    const auto seen = files.look(files.resolved(path));
    if (!bytes || !seen) continue;  // it went since it was listed
    writer.add(archive::files_folder + path.string(), seen->mode & 0777, *bytes);
  }
  if (!plan.configuration.empty())
    writer.add(archive::configuration_name, 0600, plan.configuration);
}

Json manifest(const ArchivePlan& plan, const SnapshotReport& snapshot, Time now) {
  auto made = plan.about;
  made["created"] = rfc3339(now);
  made["createdBy"] = "kcluster " KCLUSTER_VERSION;
  made["snapshot"] = {
      {"name", archive::snapshot_name}, {"revision", snapshot.contents.revision},
      {"keys", snapshot.contents.keys}, {"hashKV", snapshot.contents.hash_kv},
      {"sha256", snapshot.sha256},      {"storageVersion", snapshot.contents.storage_version}};
  return made;
}

/// One trial: the archive so far goes when the snapshot does not fit.
class Saving {
 public:
  Saving(const ArchivePlan& plan, Files& files, Time now)
      : plan_(plan),
        files_(files),
        now_(now),
        below_(files.create(plan.file, {0600, Secrecy::secret})),
        sealed_(plan.seal ? std::make_unique<SealedNewFile>(*below_, *plan.seal) : nullptr),
        out_(sealed_ ? *static_cast<NewFile*>(sealed_.get()) : *below_),
        writer_(out_, std::chrono::system_clock::to_time_t(now)) {}

  std::optional<SnapshotReport> run(const BackupFrom& from, const Advance& pace, const Tell& sink) {
    const SnapshotPlace place{[this](std::uint64_t size) {
                                need_backup_space(plan_.file, size + kFiles, files_);
                                writer_.begin(archive::snapshot_name, 0600, size);
                              },
                              [this](std::string_view bytes) { writer_.append(bytes); },
                              [this](const std::string& sum) {
                                const auto& entry = writer_.entry();
                                return examine_written(SectionBytes(out_, entry.offset, entry.size),
                                                       sum);
                              }};
    auto report = try_snapshot(from, place, pace, sink);
    if (!report) return std::nullopt;
    add_files(plan_, files_, writer_);
    writer_.finish(manifest(plan_, *report, now_));
    out_.keep();
    return report;
  }

 private:
  const ArchivePlan& plan_;
  Files& files_;
  Time now_;
  std::unique_ptr<NewFile> below_;
  std::unique_ptr<SealedNewFile> sealed_;
  NewFile& out_;
  ArchiveWriter writer_;
};

}  // namespace

SnapshotReport save_archive(const BackupFrom& from, const ArchivePlan& plan, Files& files,
                            const Clock& clock, const Advance& pace, const Tell& sink) {
  for (int trial = 0; trial < backup_trials; ++trial)
    if (auto report = Saving(plan, files, clock.now()).run(from, pace, sink)) return *report;
  throw always_compacted(from.endpoint);
}

}  // namespace kcluster
