#include "phases/backup/archive.h"

#include <fmt/format.h>

#include "archive/archive.h"
#include "base/attempt.h"
#include "host/rfc3339.h"
#include "phases/backup/archived_node.h"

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
  made["snapshot"] = snapshot_manifest(snapshot);
  return made;
}

/// Reads a new archive as a restore will.
void reopen(const FileBytes& bytes) {
  auto seen = open_backup_archive(bytes);
  // The snapshot comes first. It has been read back already, and compared with its member.
  seen.files.erase(seen.files.begin());
  seen.manifest.at("files").erase(0);
  check_archive(seen, bytes, archive::backup);
  const ArchivedNode node(seen, bytes);
}

/// A new archive that is kept only if it can be opened again.
class ReopenedFile : public NewFile {
 public:
  ReopenedFile(std::unique_ptr<NewFile> file, const SealSource* seal)
      : file_(std::move(file)), seal_(seal) {}

  std::uint64_t size() const override { return file_->size(); }
  void read(std::uint64_t offset, std::span<char> into) const override { file_->read(offset, into); }
  bool is_shareable() const override { return file_->is_shareable(); }
  void append(std::string_view bytes) override { file_->append(bytes); }
  void patch(std::uint64_t offset, std::string_view bytes) override { file_->patch(offset, bytes); }
  void reserve(std::uint64_t size) override { file_->reserve(size); }
  void sync() override { file_->sync(); }

  void keep() override {
    const auto reopened = attempt([this] {
      if (seal_ != nullptr)
        reopen(SealedBytes(*file_, *seal_));
      else
        reopen(*file_);
    });
    if (!reopened)
      throw Error("the new backup cannot be read back: " + reopened.why,
                  "check the disk, and run the same command again; --snapshot-only saves etcd's "
                  "data without the node's files");
    file_->keep();
  }

 private:
  std::unique_ptr<NewFile> file_;
  const SealSource* seal_;
};

/// One trial: the archive so far goes when the snapshot does not fit.
class Saving {
 public:
  Saving(const ArchivePlan& plan, Files& files, Time now)
      : plan_(plan),
        files_(files),
        now_(now),
        below_(files.create(plan.file, {0600, Secrecy::secret}), plan.seal),
        sealed_(plan.seal ? std::make_unique<SealedNewFile>(below_, *plan.seal) : nullptr),
        out_(sealed_ ? *static_cast<NewFile*>(sealed_.get()) : below_),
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
  ReopenedFile below_;
  std::unique_ptr<SealedNewFile> sealed_;
  NewFile& out_;
  ArchiveWriter writer_;
};

}  // namespace

Json snapshot_manifest(const SnapshotReport& snapshot) {
  return {
      {"name", archive::snapshot_name}, {"revision", snapshot.contents.revision},
      {"keys", snapshot.contents.keys}, {"hashKV", snapshot.contents.hash_kv},
      {"sha256", snapshot.sha256},      {"storageVersion", snapshot.contents.storage_version}};
}

SnapshotReport save_archive(const BackupFrom& from, const ArchivePlan& plan, Files& files,
                            const Clock& clock, const Advance& pace, const Tell& sink) {
  for (int trial = 0; trial < backup_trials; ++trial)
    if (auto report = Saving(plan, files, clock.now()).run(from, pace, sink)) return *report;
  throw always_compacted(from.endpoint);
}

ArchiveSeen open_backup_archive(const FileBytes& bytes) {
  auto seen = open_archive(bytes);
  std::uint64_t total = 0;
  for (const auto& entry : seen.files)
    if (entry.name != archive::snapshot_name) total += entry.size;
  if (total > archive::largest_files)
    throw Error(fmt::format("beside its snapshot, the archive has more than {} MiB of files",
                            archive::largest_files >> 20),
                "use another backup, or extract snapshot.db with tar and specify that");
  if (seen.find(archive::snapshot_name) == nullptr)
    throw Error("the archive contains no snapshot", "take another backup");
  return seen;
}

}  // namespace kcluster
