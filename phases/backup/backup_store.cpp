#include "phases/backup/backup_store.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "archive/sealed_file.h"
#include "archive/unpack.h"
#include "base/attempt.h"
#include "base/error.h"
#include "base/text.h"
#include "host/files.h"
#include "host/memory_stream.h"
#include "host/random.h"
#include "host/rfc3339.h"
#include "host/stream.h"
#include "host/temporary_file.h"
#include "node/advance.h"
#include "node/reach.h"
#include "phases/backup/backup_histories.h"
#include "phases/backup/control_plane_backups.h"
#include "phases/backup/open_backup.h"
#include "phases/backup/store_access.h"
#include "pki/digest.h"
#include "s3/access.h"

namespace kcluster {
namespace {

constexpr const char* kReceipt = ".sha256";
constexpr const char* kMarkers = "histories/";

std::vector<StoredBackup> backups_in(const Path& directory, const Files& files) {
  std::vector<StoredBackup> all;
  for (const auto& name : files.list(directory).value_or(std::vector<std::string>{})) {
    auto backup = parse_backup_name(name);
    const auto stat = files.look(directory / name);
    if (!backup || !stat || stat->kind != Stat::Kind::file) continue;
    backup->size = stat->size;
    all.push_back(*std::move(backup));
  }
  return all;
}

bool has_encrypted_name(const StoredBackup& backup) {
  return backup.kind == sealed_names || backup.kind == age_names;
}

/// `all` is sorted by time.
void drop_plain_backups(std::vector<StoredBackup>& all, const BackupStore& store,
                        const Tell& sink) {
  const auto newest = all.back();
  std::erase_if(all, std::not_fn(has_encrypted_name));
  if (all.empty())
    throw Error(store.location() + " has no encrypted backup, although there is a key for it",
                "if you trust a plain one, specify it, such as " + store.location(newest.name),
                Exit::usage);
  if (!has_encrypted_name(newest))
    tell(sink, {Event::Kind::warning, store.location(newest.name),
                "not used, because it is not encrypted; if you trust it, specify that file"});
}

void require_one_cluster(const std::vector<StoredBackup>& all, const BackupStore& store) {
  std::map<std::string, std::string> newest;
  for (const auto& each : all)
    if (!each.position.cluster.empty()) newest[each.position.cluster] = each.name;
  if (newest.size() < 2) return;
  Error error(store.location() + " has backups of several clusters",
              "specify the backup that you want; an etcd that started empty counts as another "
              "cluster, and has a low revision",
              Exit::usage);
  for (const auto& [cluster, name] : newest)
    error.findings.push_back({Finding::Weight::error, "cluster " + cluster, "",
                              "its newest is " + store.location(name), ""});
  throw error;
}

std::string history_text(const BackupHistory& history, const BackupStore& store) {
  return fmt::format("backed up since {}; its newest backup is {}", rfc3339(history.began),
                     store.location(history.backups.back().name));
}

void require_one_history(const BackupHistories& histories, const BackupStore& store) {
  auto rivals = histories.related(histories.all().back(), HistoryRelation::rival);
  if (rivals.empty()) return;
  rivals.push_back(&histories.all().back());
  std::ranges::sort(rivals, {}, &BackupHistory::began);
  Error error(
      store.location() +
          " has backups of several histories of this cluster: a restored copy "
          "ran beside it, a replaced control plane came back, or a restore was undone",
      "specify the backup that you want; the history that began later comes from the restore",
      Exit::usage);
  for (const auto* each : rivals)
    error.findings.push_back({Finding::Weight::error, "history " + history_label(*each), "",
                              history_text(*each, store), ""});
  throw error;
}

/// Whatever else a user could take for the newest backup.
void name_passed_over(const BackupHistories& histories, const BackupStore& store,
                      const Tell& sink) {
  const auto& chosen = histories.all().back();
  for (const auto relation : {HistoryRelation::earlier, HistoryRelation::replaced})
    for (const auto* each : histories.related(chosen, relation))
      tell(sink, {Event::Kind::notice, "not used, because it is from before a restore",
                  store.location(each->backups.back().name)});
  const auto& latest = *std::ranges::max_element(chosen.backups, {}, &StoredBackup::taken);
  if (latest.position.revision < chosen.revision())
    tell(sink, {Event::Kind::warning, store.location(latest.name),
                "not used: it has the latest time, but another backup has newer data"});
}

}  // namespace

BackupStore::BackupStore(const std::string& location, const S3Options& options, Runner& runner)
    : runner_(runner) {
  if (!is_s3_url(location)) {
    directory_ = absolute(location);
    return;
  }
  auto& ports = runner.observed();
  prefix_ = S3Location::parse(location);
  bucket_.emplace(store_access(options, ports), prefix_.bucket, ports.http, ports.clock,
                  runner.stop());
}

BackupStore::BackupStore(std::shared_ptr<ControlPlaneBackups> control_planes, Runner& runner)
    : runner_(runner),
      control_planes_(std::move(control_planes)),
      listed_(control_planes_->list()) {}

std::string BackupStore::key_of(const std::string& name) const {
  return name.empty() ? prefix_.key : prefix_.key_of(name);
}

std::string BackupStore::location(const std::string& name) const {
  if (control_planes_)
    return name.empty() ? "the control planes' storage" : control_planes_->location(name);
  if (bucket_) return S3Location{prefix_.bucket, key_of(name)}.url();
  return name.empty() ? directory_ : directory_ / name;
}

void BackupStore::check_access() {
  const auto key = key_of(".access-test-" + hex(random_bytes(4)));
  bucket_->list(prefix_.key_of(""));
  if (runner_.dry_run()) return;
  const std::string text = "kcluster wrote this to test its access. You can delete it.\n";
  bucket_->put(key, text);
  const auto clean_up = [&] {  // a key without that right still takes backups
    attempt([&] { bucket_->remove(key); });
  };
  try {
    bucket_->download({key, text.size()}, [](std::string_view) {}, {});
  } catch (const StoreError&) {
    clean_up();
    throw;
  }
  clean_up();
}

std::string BackupStore::marker_key(const StoredBackup& backup) const {
  return key_of(kMarkers + marker_name(backup));
}

/// Markers are written first and listed last, so that no backup is seen without its marker.
void BackupStore::list_bucket() const {
  const auto prefix = prefix_.key_of(""), markers = key_of(kMarkers);
  std::map<std::string, S3Object> objects;
  for (const auto& each : bucket_->list(prefix)) objects[each.key.substr(prefix.size())] = each;
  std::map<std::string, StoredBackup> marked;
  for (const auto& each : bucket_->list(markers))
    if (const auto backup = parse_marker_name(each.key.substr(markers.size()))) {
      marked[backup->name] = *backup;
      if (!objects.contains(backup->name)) stray_markers_.push_back(*backup);
    }
  listed_.emplace();
  for (const auto& [name, object] : objects) {
    auto backup = marked.contains(name) ? marked[name] : parse_backup_name(name);
    if (!backup) continue;
    backup->size = object.size;
    backup->stored = object.modified;
    backup->verified = objects.contains(name + kReceipt);
    listed_->push_back(*std::move(backup));
  }
}

std::vector<StoredBackup> BackupStore::list() const {
  if (bucket_ && !listed_) list_bucket();
  auto all = listed_ ? *listed_ : backups_in(directory_, runner_.observed().files);
  std::ranges::sort(all, {}, [](const auto& each) { return std::tie(each.taken, each.name); });
  return all;
}

/// A key that is limited to PREFIX/* may not list PREFIX itself.
std::vector<StoredBackup> BackupStore::named_object() const {
  try {
    for (const auto& object : bucket_->list(prefix_.key))
      if (object.key == prefix_.key && object.size > 0) return {{.size = object.size}};
  } catch (const StoreDenied&) {
    return {};
  }
  return {};
}

std::vector<StoredBackup> BackupStore::candidates(PlainBackups plain) const {
  auto all = list();
  if (all.empty()) return bucket_ && !prefix_.key.empty() ? named_object() : all;
  if (plain == PlainBackups::refused) drop_plain_backups(all, *this, runner_.observed().tell);
  require_one_cluster(all, *this);
  const BackupHistories histories(std::exchange(all, {}));
  require_one_history(histories, *this);
  name_passed_over(histories, *this, runner_.observed().tell);
  for (const auto& each : histories.all()) std::ranges::copy(each.backups, std::back_inserter(all));
  std::ranges::reverse(all);
  return all;
}

bool BackupStore::is_encrypted(const StoredBackup& backup) const {
  if (!has_encrypted_name(backup)) return false;
  const auto seen = attempt([&] {
    if (!bucket_) {
      const auto file = runner_.observed().files.open(directory_ / backup.name);
      return !file || sealed_kind(*file).has_value();
    }
    std::string head;
    bucket_->download(
        {key_of(backup.name), std::min<std::uint64_t>(backup.size, sealed::header_bytes)},
        [&](std::string_view piece) { head += piece; }, {});
    return sealed_kind(MemoryBytes(head)).has_value();
  });
  return seen.value.value_or(true);
}

std::unique_ptr<FileBytes> BackupStore::open(const StoredBackup& backup) const {
  const auto& ports = runner_.observed();
  if (!bucket_ && !control_planes_)
    return open_backup(location(backup.name), ports, runner_.stop());
  return unpack_backup(fetch(backup.name, backup.size), location(backup.name), ports,
                       runner_.stop());
}

std::unique_ptr<FileBytes> BackupStore::fetch(const std::string& path, std::uint64_t size) const {
  const auto& ports = runner_.observed();
  if (!bucket_ && !control_planes_) {
    auto local = ports.files.open(directory_ / path);
    if (!local) throw Error("there is no file " + location(path));
    return local;
  }
  if (size > kLargestUnpacked)
    throw Error(fmt::format("{} is larger than {} GiB", location(path), kLargestUnpacked >> 30),
                "specify another backup");
  auto file = std::make_unique<TemporaryFile>(temporary_directory(ports));
  const auto take = [&](std::string_view piece) { file->append(piece); };
  if (control_planes_)
    control_planes_->download(path, take);
  else
    bucket_->download({key_of(path), size}, take,
                      told_advance("download", ports.tell, runner_.stop()));
  return file;
}

std::map<std::string, std::uint64_t> BackupStore::files_in(const std::string& directory) const {
  std::map<std::string, std::uint64_t> sizes;
  const auto& files = runner_.observed().files;
  if (control_planes_) {
    for (const auto& name : control_planes_->list_beside(directory)) sizes[name] = 0;
  } else if (bucket_) {
    const auto prefix = key_of(directory + "/");
    for (const auto& each : bucket_->list(prefix))
      sizes[each.key.substr(prefix.size())] = each.size;
  } else {
    for (const auto& name : files.list(directory_ / directory).value_or(std::vector<std::string>()))
      sizes[name] = files.look(directory_ / directory / name).value_or(Stat()).size;
  }
  return sizes;
}

void BackupStore::put(const std::string& path, const FileBytes& file) {
  if (bucket_) {
    bucket_->upload(key_of(path), file, {});
    read_back(path, file);
    return;
  }
  auto& files = runner_.ports().files;
  const auto directory = (directory_ / path).parent_path();
  files.make_dir(directory, 0700);
  for (const auto& name : files.list(directory).value_or(std::vector<std::string>()))
    if (name.starts_with(".kcluster-")) files.remove_left(directory / name);  // of a killed run
  const auto stored = files.create(directory_ / path, {0600, Secrecy::secret});
  read_pieces(file, 0, file.size(), [&](std::string_view piece) { stored->append(piece); });
  stored->keep();
}

void BackupStore::erase(const std::string& path) {
  bucket_ ? bucket_->remove(key_of(path)) : runner_.ports().files.remove(directory_ / path);
}

/// Their parts cost money. Not every store lists them, and not every key may.
void BackupStore::abort_old_uploads(const StoredBackup& newest) {
  const auto prefix = prefix_.key_of("");
  const auto abandoned = [&](const std::string& key) {
    const auto backup = parse_backup_name(key.substr(prefix.size()));
    return backup && backup->position.cluster == newest.position.cluster &&
           newest.taken - backup->taken > std::chrono::days(1);
  };
  if (const auto done = attempt([&] { bucket_->abort_uploads(prefix, abandoned); }); !done)
    tell(runner_.observed().tell,
         {Event::Kind::warning, "",
          done.why + "; allow s3:ListBucketMultipartUploads and s3:AbortMultipartUpload, or have a "
                     "lifecycle rule remove their parts"});
}

/// Those of failed uploads, and of backups that a lifecycle rule or an older kcluster has removed.
void BackupStore::remove_stray_markers(const StoredBackup& newest) {
  for (const auto& each : stray_markers_)
    if (each.position.cluster == newest.position.cluster &&
        newest.taken - each.taken > std::chrono::days(1) &&
        !attempt([&] { bucket_->remove(marker_key(each)); }))
      return;
}

/// Returns its SHA-256.
std::string BackupStore::read_back(const std::string& name, const FileBytes& file) {
  const auto& sink = runner_.observed().tell;
  const auto key = key_of(name);
  Sha256 digest;
  std::uint64_t offset = 0;
  bool same = true;
  std::string sent;
  const auto compare = [&](std::string_view piece) {
    sent.resize(piece.size());
    file.read(std::exchange(offset, offset + piece.size()), sent);
    same = same && sent == piece;
    digest.add(piece);
  };
  bucket_->download({key, file.size()}, compare, told_advance("read back", sink, runner_.stop()));
  if (!same) {
    attempt([&] { bucket_->remove(key); });
    throw Error("the stored copy of " + location(name) + " differs from what was uploaded",
                "check the store and its disks; no older backup was removed");
  }
  return hex(digest.finish());
}

void BackupStore::upload(StoredBackup backup, const FileBytes& file) {
  const auto key = key_of(backup.name);
  auto all = list();
  std::erase_if(all, [&](const StoredBackup& each) { return each.name == backup.name; });
  all.push_back(backup);
  all.back().stored = Time::max();  // only the store knows it
  if (const auto began = BackupHistories(all).of(backup).began; began != Time::max())
    backup.history_began = began;

  bucket_->put(marker_key(backup),
               "The name of this object tells kcluster the backup's history.\n");
  bucket_->upload(key, file, told_advance("upload", runner_.observed().tell, runner_.stop()));
  bucket_->put(key + kReceipt, read_back(backup.name, file) + "  " + backup.name + "\n");
  for (const auto& object : bucket_->list(key))
    if (object.key == key) backup.stored = object.modified;
  all.back() = backup;
  listed_ = std::move(all);
  abort_old_uploads(backup);
  remove_stray_markers(backup);
}

void BackupStore::remove(const StoredBackup& backup) {
  if (!bucket_) return runner_.ports().files.remove(directory_ / backup.name);
  // the receipt first: one without its backup would never be removed
  if (backup.verified) bucket_->remove(key_of(backup.name) + kReceipt);
  bucket_->remove(key_of(backup.name));
  if (!backup.position.history.empty()) bucket_->remove(marker_key(backup));
  if (listed_) std::erase_if(*listed_, [&](const auto& each) { return each.name == backup.name; });
}

std::string history_label(const BackupHistory& history) {
  if (!history.id.empty() || history.cluster.empty()) return history.id;
  return fmt::format("to-revision-{}", history.revision());
}

}  // namespace kcluster
