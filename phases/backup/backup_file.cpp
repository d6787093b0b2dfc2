#include "phases/backup/backup_file.h"

#include <fmt/format.h>

#include <algorithm>

#include "archive/pinned_bytes.h"
#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "node/reach.h"
#include "phases/backup/archive.h"
#include "phases/backup/backup_store.h"
#include "phases/backup/changes/snapshot_at.h"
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

std::shared_ptr<BackupStore> store_of(const BackupChoice& choice, Runner& runner) {
  if (choice.file.empty() && choice.control_planes)
    return std::make_shared<BackupStore>(choice.control_planes, runner);
  if (choice.file == "-") return nullptr;
  const auto& files = runner.observed().files;
  const auto stat = files.look(files.resolved(std::filesystem::absolute(choice.file)));
  if (!is_s3_url(choice.file) && (!stat || stat->kind != Stat::Kind::folder)) return nullptr;
  return std::make_shared<BackupStore>(choice.file, choice.store, runner);
}

std::vector<StoredBackup> candidates_of(const BackupChoice& choice, const BackupStore& store) {
  auto all = store.candidates(choice.expects_encryption() ? PlainBackups::refused
                                                          : PlainBackups::accepted);
  if (all.empty() && store.is_remote())
    throw Error("there is no backup at " + store.location(),
                "check the location; `kcluster etcd backups s3://BUCKET/PREFIX` lists them",
                Exit::usage);
  if (all.empty() && choice.file.empty())
    throw Error("no backup specified, and the control planes have none on their disks",
                "specify a backup that you have kept elsewhere", Exit::usage);
  return all;
}

bool is_damage(const Error& error) {
  return error.exit == Exit::failed && dynamic_cast<const WrongKey*>(&error) == nullptr &&
         dynamic_cast<const StoreError*>(&error) == nullptr;
}

BackupFile::BackupFile(const BackupChoice& choice, Runner& runner, const Advance& pace)
    : digest_(choice.skip_hash_check ? Digest::optional : Digest::required) {
  const auto& ports = runner.observed();
  std::optional<PointInTime> moment;
  if (!choice.at.empty()) moment = parse_moment(choice.at, ports.clock.now());
  store_ = store_of(choice, runner);
  if (!store_ || !open_newest(choice, moment, runner, pace)) {
    name_ = choice.file == "-" ? kStandardInput : std::filesystem::absolute(choice.file).string();
    open(open_backup(name_, ports, runner.stop()), choice, runner, pace);
  }
  if (moment && !stored_) {
    find_changes_beside(choice, *moment, runner);
    go_forward_to(*moment, ports, pace);
  }
  if (!is_encrypted() && choice.expects_encryption())
    tell(ports.tell,
         {Event::Kind::warning, name_,
          "it is not encrypted, so the key was not used; anybody who can write there could have "
          "made it"});
}

BackupFile::BackupFile(const BackupChoice& choice, std::shared_ptr<BackupStore> store,
                       const StoredBackup& backup, const std::optional<PointInTime>& moment,
                       Runner& runner, const Advance& pace)
    : store_(std::move(store)),
      digest_(choice.skip_hash_check ? Digest::optional : Digest::required) {
  open_stored(backup, choice, moment, runner, pace);
}

/// False: it is a local directory that holds no backups. Only damage is a reason to take an older
/// one.
bool BackupFile::open_newest(const BackupChoice& choice, const std::optional<PointInTime>& moment,
                             Runner& runner, const Advance& pace) {
  auto candidates = candidates_of(choice, *store_);
  if (candidates.empty()) return false;
  auto wanted = moment || !choice.prefers_latest ? moment : PointInTime();
  if (candidates.front().name.empty()) wanted.reset();  // the user has named that object
  if (wanted) candidates = backups_for(*wanted, candidates, ChangeStore(*store_));
  for (const auto& each : candidates) {
    try {
      open_stored(each, choice, wanted, runner, pace);
      break;
    } catch (const Error& error) {
      if (!is_damage(error) || &each == &candidates.back()) throw;
      tell(runner.observed().tell, {Event::Kind::warning, name_,
                                    std::string(error.what()) + "; trying the backup before it"});
    }
  }
  return true;
}

void BackupFile::open_stored(const StoredBackup& backup, const BackupChoice& choice,
                             const std::optional<PointInTime>& moment, Runner& runner,
                             const Advance& pace) {
  const auto& ports = runner.observed();
  const bool is_named = backup.name.empty();
  name_ = store_->location(backup.name);
  if (!is_named) tell(ports.tell, {Event::Kind::notice, "backup", name_});
  auto file = store_->open(backup);
  const bool is_suspect = choice.expects_encryption() && !sealed_kind(*file);
  if (is_suspect && is_named) require_named_object(name_);
  if (is_suspect && !is_named)
    throw Error(name_ + " has the name of an encrypted backup, but it is not encrypted",
                "find out who wrote it; to use it anyway, specify that file");
  open(std::move(file), choice, runner, pace);
  if (is_named) return;
  if (!archive_) require_sound(examine_snapshot(snapshot(), digest_, pace), name_);
  warn_if_renamed(backup, ports.tell);
  stored_ = backup;
  moment ? go_forward_to(*moment, ports, pace) : describe_changes(ports.tell);
}

/// For a file that the user has named.
void BackupFile::find_changes_beside(const BackupChoice& choice, const PointInTime& moment,
                                     Runner& runner) {
  const auto slash = name_.rfind('/');
  stored_ = parse_backup_name(name_.substr(slash + 1));
  if (!stored_)
    throw Error("--at needs the changes of a backup, and " + name_ + " has none",
                "name the directory or bucket of the scheduled backups, or leave out --at",
                Exit::usage);
  store_ = std::make_shared<BackupStore>(name_.substr(0, slash + 1), choice.store, runner);
  backups_for(moment, {*stored_}, ChangeStore(*store_));  // refuses a moment that it does not reach
}

void BackupFile::describe_changes(const Tell& sink) {
  const auto chain = attempt([&] { return ChangeStore(*store_).chain_of(stored_->name); });
  if (!chain || chain->files.empty()) return;
  const auto end = rfc3339(chain->end()->time);
  later_changes_ =
      "its changes are saved up to " + end + "; to use them, add --at latest or --at TIME";
  if (chain->has_gap())
    tell(sink, {Event::Kind::warning, name_, "a file of its changes is missing after " + end});
}

void BackupFile::go_forward_to(const PointInTime& moment, const Ports& ports, const Advance& pace) {
  const ChangeStore store(*store_);
  if (store.chain_of(stored_->name).files.empty()) return;
  ChangeReader changes(store, *stored_, is_encrypted() ? &*key_ : nullptr);
  MovedSnapshot moved(snapshot(), digest_, name_, temporary_directory(ports), pace);
  const auto reach = moved.go_forward(changes, moment);
  const auto ending = fmt::format("the changes of {} end at {}{}{}", name_, rfc3339(reach.time),
                                  reach.fault.empty() ? "" : ": ", reach.fault);
  const bool is_near =
      moment.time && reach.fault.empty() && *moment.time <= reach.time + kSaveInterval;
  if (!moment.is_latest() && !reach.is_at_moment && !is_near)
    throw Error(ending, "use that time with --at, or the time of a later backup");
  if (!reach.fault.empty()) tell(ports.tell, {Event::Kind::warning, "", ending});
  tell(ports.tell, {Event::Kind::notice, "backup",
                    fmt::format("with its changes up to {} (revision {})", rfc3339(reach.time),
                                reach.revision)});
  take_moved(moved, reach.time);
}

void BackupFile::go_back_to(std::int64_t revision, Time time, const Ports& ports,
                            const Advance& pace) {
  MovedSnapshot moved(snapshot(), digest_, name_, temporary_directory(ports), pace);
  moved.go_back(revision);
  take_moved(moved, time);
}

void BackupFile::take_moved(MovedSnapshot& moved, Time time) {
  moved_ = archive_ ? moved.as_archive(*archive_, bytes(), time) : moved.as_snapshot();
  node_.reset();
  snapshot_ = moved_.get();
  digest_ = Digest::required;
  if (!archive_) return;
  archive_ = open_backup_archive(*moved_);
  find_snapshot();
}

std::optional<Reach> BackupFile::read_changes(
    const std::function<void(const KeyChange&)>& take) const {
  if (!stored_) return std::nullopt;
  const ChangeStore store(*store_);
  if (store.chain_of(stored_->name).files.empty()) return std::nullopt;
  return ChangeReader(store, *stored_, is_encrypted() ? &*key_ : nullptr)
      .read(stored_->position.revision, {},
            [&](const KeyChange& change, const auto&) { take(change); });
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
  moved_.reset();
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
  find_snapshot();
}

void BackupFile::find_snapshot() {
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
