#include "phases/backup/backup_file.h"

#include <fmt/format.h>

#include <algorithm>

#include "archive/pinned_bytes.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "phases/backup/archive.h"
#include "phases/backup/backup_store.h"
#include "phases/backup/open_backup.h"
#include "phases/backup/restore_gaps.h"

namespace kcluster {
namespace {

/// Whoever empties a prefix can put an object in its place, which the user then has not named.
void require_named_object(const std::string& url) {
  if (has_backup_ending(url)) return;
  throw Error(url + " is not a prefix with encrypted backups, but one object that is not encrypted",
              "if you trust it, download it, and specify the local file", Exit::usage);
}

}  // namespace

BackupFile::BackupFile(const BackupChoice& choice, Runner& runner, const Advance& pace)
    : digest_(choice.skip_hash_check ? Digest::optional : Digest::required) {
  if (choice.file.empty() && choice.control_planes) {
    if (!open_newest(BackupStore(choice.control_planes, runner), choice, runner, pace))
      throw Error("no backup specified, and the control planes have none on their disks",
                  "specify a backup that you have kept elsewhere", Exit::usage);
  } else if (choice.file == "-" || !open_location(choice, runner, pace)) {
    name_ = choice.file == "-" ? kStandardInput : std::filesystem::absolute(choice.file).string();
    open(open_backup(name_, runner.observed(), runner.stop()), choice, runner, pace);
  }
  if (!is_encrypted() && choice.expects_encryption())
    tell(runner.observed().tell,
         {Event::Kind::warning, name_,
          "it is not encrypted, so the key was not used; anybody who can write there could have "
          "made it"});
}

/// False: it is a local path that holds no backups.
bool BackupFile::open_location(const BackupChoice& choice, Runner& runner, const Advance& pace) {
  const auto& ports = runner.observed();
  const auto stat = ports.files.look(ports.files.resolved(std::filesystem::absolute(choice.file)));
  if (!is_s3_url(choice.file) && (!stat || stat->kind != Stat::Kind::folder)) return false;
  const BackupStore store(choice.file, choice.store, runner);
  if (open_newest(store, choice, runner, pace)) return true;
  if (!store.is_remote()) return false;
  throw Error("there is no backup at " + store.location(),
              "check the location; `kcluster etcd backups s3://BUCKET/PREFIX` lists them",
              Exit::usage);
}

/// False: the store has none. Only damage is a reason to take an older one.
bool BackupFile::open_newest(const BackupStore& store, const BackupChoice& choice, Runner& runner,
                             const Advance& pace) {
  const auto& ports = runner.observed();
  const bool only_encrypted = choice.expects_encryption();
  const auto candidates =
      store.candidates(only_encrypted ? PlainBackups::refused : PlainBackups::accepted);
  for (const auto& each : candidates) {
    name_ = store.location(each.name);
    if (!each.name.empty()) tell(ports.tell, {Event::Kind::notice, "backup", name_});
    auto file = store.open(each);
    try {
      const bool is_suspect = only_encrypted && !sealed_kind(*file);
      if (is_suspect && each.name.empty()) require_named_object(name_);
      if (is_suspect && !each.name.empty())
        throw Error(name_ + " has the name of an encrypted backup, but it is not encrypted",
                    "find out who wrote it; to use it anyway, specify that file");
      open(std::move(file), choice, runner, pace);
      if (!archive_ && !each.name.empty())
        require_sound(examine_snapshot(snapshot(), digest_, pace), name_);
      warn_if_renamed(each, ports.tell);
      return true;
    } catch (const Error& error) {
      if (error.exit != Exit::failed || dynamic_cast<const WrongKey*>(&error) ||
          &each == &candidates.back())
        throw;
      tell(ports.tell, {Event::Kind::warning, name_,
                        std::string(error.what()) + "; trying the backup before it"});
    }
  }
  return false;
}

BackupFile::BackupFile(const Path& path, const SealSource* seal, const Files& files, Digest digest)
    : name_(path.string()), file_(files.open(path)), digest_(digest) {
  if (!file_) throw Error("there is no file " + name_);
  if (seal && sealed_kind(*file_)) unsealed_ = std::make_unique<SealedBytes>(*file_, *seal);
  snapshot_ = &bytes();
  if (is_archive(bytes())) open_archive({});
}

/// A key proves who wrote a backup, but not that it is the newest.
void BackupFile::warn_if_renamed(const StoredBackup& stored, const Tell& sink) const {
  if (stored.name.empty() || !is_encrypted() || !archive_) return;
  if (const auto created = taken(); created && stored.taken > *created + std::chrono::days(1))
    tell(sink, {Event::Kind::warning, name_,
                "it was taken at " + rfc3339(*created) +
                    ", long before the time in its name, so it may hide a newer backup"});
}

std::optional<Time> BackupFile::taken() const {
  return archive_ ? parse_time(string_in(archive_->manifest, "/created")) : std::nullopt;
}

std::string BackupFile::protection() const {
  const auto kind = sealed_kind(*file_);
  if (!kind) return "The backup is not encrypted, so nothing proves who wrote it.";
  if (kind == SealSource::Kind::public_key)
    return "The backup is encrypted for your public key; anybody who has that key could have "
           "written it.";
  return fmt::format("The backup is encrypted with your {}, so its writer had that too.",
                     kind == SealSource::Kind::passphrase ? "passphrase" : "key file");
}

const ArchivedNode* BackupFile::node() const {
  if (archive_ && !node_) node_ = std::make_shared<const ArchivedNode>(*archive_, bytes());
  return node_.get();
}

RestoreSource BackupFile::source(const Advance& pace) const {
  return {snapshot(), digest_, pace, archive_ ? node()->files() : nullptr};
}

std::vector<std::string> BackupFile::gaps(Time now) const {
  if (!archive_) return {};
  auto all = node()->warnings();
  if (archive_->files.size() == 1) return all;
  for (const auto& gap : restore_gaps(*node(), now))
    if (std::ranges::count(all, gap) == 0) all.push_back(gap);
  return all;
}

void BackupFile::warn_of_gaps(const std::vector<std::string>& found, const Tell& sink) const {
  if (!archive_) return;
  if (archive_->files.size() == 1) tell(sink, {Event::Kind::warning, name_, only_snapshot_reason});
  const auto& stored = node()->warnings();
  for (const auto& warning : stored)
    tell(sink, {Event::Kind::warning, name_, "when it was taken: " + warning});
  for (const auto& gap : found)
    if (std::ranges::count(stored, gap) == 0) tell(sink, {Event::Kind::warning, name_, gap});
}

void BackupFile::open(std::unique_ptr<FileBytes> file, const BackupChoice& choice, Runner& runner,
                      const Advance& pace) {
  archive_.reset();
  node_.reset();
  unsealed_.reset();
  file_ = std::move(file);
  if (const auto kind = sealed_kind(*file_)) {
    if (!key_) key_ = choice.read_key(name_, *kind, runner);
    unsealed_ = std::make_unique<SealedBytes>(*file_, *key_);  // It authenticates every read.
  } else if (!choice.is_only_checked) {
    file_ = std::make_unique<PinnedBytes>(std::move(file_), name_);
  }
  snapshot_ = &bytes();
  if (is_archive(bytes())) open_archive(pace);
}

void BackupFile::open_archive(const Advance& pace) {
  archive_ = open_backup_archive(bytes());
  check_archive(*archive_, bytes(), archive::backup, pace);
  const auto* entry = archive_->find(archive::snapshot_name);
  section_ = std::make_unique<SectionBytes>(bytes(), entry->offset, entry->size);
  snapshot_ = section_.get();
  digest_ = Digest::required;
}

SealSource read_public_key(const std::string& path, const Files& files) {
  const auto text = files.read(std::filesystem::absolute(path));
  if (!text)
    throw Error(
        "there is no public key " + path,
        "derive it from the private key: `openssl pkey -in KEY -pubout`, or `age-keygen -y KEY`",
        Exit::usage);
  return public_key_source(*text, path);
}

std::string snapshot_identity(const FileBytes& snapshot) {
  const auto digest = digest_bytes(snapshot.size());
  if (digest == 0) return examine_snapshot(snapshot, Digest::optional).sha256;
  std::string said(digest, '\0');
  snapshot.read(snapshot.size() - digest, said);
  return hex(said);
}

}  // namespace kcluster
