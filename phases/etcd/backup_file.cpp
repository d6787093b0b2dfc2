#include "phases/etcd/backup_file.h"

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "phases/etcd/archive.h"
#include "phases/etcd/open_backup.h"
#include "phases/restore/files.h"
#include "report/template.h"

namespace kcluster {

BackupFile::BackupFile(const BackupChoice& choice, Runner& runner, const Advance& pace)
    : name_(std::filesystem::absolute(choice.file).string()),
      file_(open_backup(name_, runner.observed(), runner.stop())),
      digest_(choice.skip_hash_check ? Digest::optional : Digest::required) {
  unseal(choice, runner);
  snapshot_ = &bytes();
  if (is_archive(bytes())) open_archive(pace);
}

BackupFile::BackupFile(const Path& path, const SealSource* seal, const Files& files)
    : name_(path.string()), file_(files.open(path)) {
  if (!file_) throw Error("there is no file " + name_);
  if (seal && sealed_kind(*file_)) unsealed_ = std::make_unique<SealedBytes>(*file_, *seal);
  snapshot_ = &bytes();
  if (is_archive(bytes())) open_archive({});
}

RestoreSource BackupFile::source(const Advance& pace) const {
  return {snapshot(), digest_, pace, archive_ ? archived_files(*archive_, bytes()) : nullptr};
}

void BackupFile::warn_of_gaps(const Tell& sink) const {
  if (!archive_) return;
  if (archive_->files.size() == 1) tell(sink, {Event::Kind::warning, name_, only_snapshot_reason});
  for (const auto& warning : list_in(archive_->manifest, "/warnings"))
    tell(sink, {Event::Kind::warning, name_, "when it was taken: " + json_text(warning)});
}

void BackupFile::unseal(const BackupChoice& choice, Runner& runner) {
  const auto kind = sealed_kind(*file_);
  if (!kind) return;
  unsealed_ = std::make_unique<SealedBytes>(*file_, choice.read_key(name_, *kind, runner));
}

void BackupFile::open_archive(const Advance& pace) {
  archive_ = read_archive(bytes(), pace);
  const auto* entry = archive_->find(archive::snapshot_name);
  if (!entry) throw Error("the archive contains no snapshot", "take another backup");
  section_ = std::make_unique<SectionBytes>(bytes(), entry->offset, entry->size);
  snapshot_ = section_.get();
  digest_ = Digest::required;
}

std::string snapshot_identity(const FileBytes& snapshot) {
  const auto digest = digest_bytes(snapshot.size());
  if (digest == 0) return examine_snapshot(snapshot, Digest::optional).sha256;
  std::string said(digest, '\0');
  snapshot.read(snapshot.size() - digest, said);
  return hex(said);
}

}  // namespace kcluster
