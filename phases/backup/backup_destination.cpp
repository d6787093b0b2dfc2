#include "phases/backup/backup_destination.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "archive/sealed_file.h"
#include "base/attempt.h"
#include "base/error.h"
#include "host/files.h"
#include "host/stream.h"
#include "kubernetes/paths.h"
#include "node/reach.h"
#include "phases/backup/backup_file.h"
#include "phases/backup/backup_histories.h"
#include "phases/backup/backup_room.h"
#include "phases/backup/changes/moment.h"
#include "phases/backup/open_backup.h"
#include "phases/backup/stored_data.h"
#include "snapshot/verify.h"

namespace kcluster {
namespace {

Attempt<BackupPosition> position_of(const StoredBackup& stored, const BackupStore& store,
                                    const SealSource* seal, const Files& files) {
  return attempt([&] {
    if (!stored.position.cluster.empty()) return stored.position;
    const BackupFile backup(store.location(stored.name), seal, files);
    const auto seen = examine_snapshot(backup.snapshot(), backup.digest());
    require_sound(seen, backup.name());
    return BackupPosition{read_stored_data(backup.snapshot()).cluster,
                          std::max(seen.contents.revision, seen.contents.compacted)};
  });
}

bool names_directory(const Path& path, const Files& files) {
  const auto stat = files.look(files.resolved(path));
  return !path.has_filename() || (stat && stat->kind == Stat::Kind::folder);
}

bool is_nonempty_file(const Path& path, const Files& files) {
  const auto stat = files.look(files.resolved(path));
  return stat && stat->kind == Stat::Kind::file && stat->size > 0;
}

}  // namespace

BackupDestination::BackupDestination(const BackupRequest& request, Runner& runner)
    : request_(request), runner_(runner), staged_(runner.observed().files) {
  const auto& ports = runner.observed();
  backup_ = parse_backup_name(backup_name(request.names(), ports.clock.now())).value();
  if (is_s3_url(request.place) ||
      (request.place != "-" && names_directory(absolute(request.place), ports.files)))
    store_.emplace(request.place, request.store, runner);
  if (!store_ && request.keeps_changes)
    throw Error(request.place + " is not a directory",
                "the changes are kept in a directory or a bucket", Exit::usage);
  if (!store_ && request.retention.is_set())
    throw Error(
        fmt::format("{} is not a directory", request.place == "-" ? "-" : absolute(request.place)),
        "--keep and --keep-for need a directory or a bucket", Exit::usage);
  if (request.leaves_machine()) {
    file_ = temporary_directory(ports) / backup_.name;
    name_ = store_ ? store_->location() : "standard output";
    if (store_) store_->list();
  } else {
    file_ = name_ = store_ ? store_->location(backup_.name) : absolute(request.place);
    file_ = output_path(file_, backup_output(), ports.files);
    if (runner.dry_run() && is_nonempty_file(file_, ports.files))
      tell(ports.tell, {Event::Kind::warning, name_, "the backup would replace this file"});
  }
}

void BackupDestination::prepare() {
  if (!request_.leaves_machine()) file_ = prepare_output(file_, backup_output(), files());
  if (store_ && !store_->is_remote()) clear_left_backups(file_.parent_path(), files());
}

bool BackupDestination::is_own_directory() const {
  return store_ && is_own_backup_directory(store_->location());
}

void BackupDestination::make_room(const std::function<std::string()>& cluster, std::uint64_t size) {
  if (!is_own_directory()) return;
  const auto& ports = runner_.observed();
  remove_for_room(backups_in_the_way(ChangeStore(*store_).backups_with_changes(), cluster(), size,
                                     ports.files.space(paths::own_backups)),
                  *store_, ports.tell);
}

std::optional<StoredBackup> BackupDestination::adopt_newest(
    const BackupPosition& position, const std::function<bool(Time)>& is_recent) {
  auto newest = BackupHistories(store_->list()).newest_at(position);
  // One from a machine whose clock was ahead must not stand for the rounds to come.
  const auto latest = runner_.observed().clock.now() + std::chrono::minutes(1);
  if (!newest || newest->taken >= latest || !is_recent(newest->taken)) return std::nullopt;
  backup_ = *newest;
  name_ = store_->location(backup_.name);
  return newest;
}

std::string BackupDestination::warn_of_conflict() const {
  if (!store_ || !store_->is_remote()) return {};
  const auto other = BackupHistories(store_->list()).conflict_with(backup_);
  if (!other) return {};
  auto warning = fmt::format(
      "another history of this cluster has uploaded {}; if a restored copy or a replaced control "
      "plane still runs, shut it down or give it another destination",
      store_->location(other->name));
  tell(runner_.observed().tell, {Event::Kind::warning, "", warning});
  return warning;
}

void BackupDestination::deliver(const BackupPosition& position, const SealSource* seal) {
  if (request_.place == "-") {
    const auto file = staged_.open(file_);
    return read_pieces(*file, 0, file->size(), request_.write_out);
  }
  const bool unreadable = seal && seal->kind == SealSource::Kind::public_key;
  if (!store_ || !(store_->is_remote() || unreadable || is_own_directory())) return;
  backup_.position = position;
  if (seal && !seal->age_recipients.empty()) backup_.kind = age_names;
  backup_.name = backup_name(backup_.kind, backup_.taken, position);
  name_ = store_->location(backup_.name);
  if (!store_->is_remote()) return files().move(std::exchange(file_, name_), name_);
  const auto& sink = runner_.observed().tell;
  tell(sink, {Event::Kind::began, "upload", name_});
  store_->upload(backup_, *staged_.open(file_));
  tell(sink, {Event::Kind::ended, "upload", "uploaded and read back"});
}

/// "": they may go. One that cannot be read proves nothing.
std::string BackupDestination::reason_to_keep(const std::vector<StoredBackup>& older,
                                              const SealSource* seal) const {
  const auto& local = runner_.observed().files;
  const auto now = position_of(backup_, *store_, seal, local);
  if (!now) return "the new backup cannot be read back: " + now.why;
  for (const auto& each : older) {
    const auto then = position_of(each, *store_, seal, local);
    if (!then) continue;
    if (!then->cluster.empty() && then->cluster != now->cluster)
      return store_->location(each.name) +
             " is from another cluster, or etcd has lost its data and started empty (`kcluster "
             "doctor` tells)";
    if (then->revision > now->revision)
      return fmt::format("{} has newer data (revision {}) than etcd has now (revision {})",
                         store_->location(each.name), then->revision, now->revision);
  }
  return {};
}

/// A backup that was taken by hand has no changes. The minutes after it need the one before.
std::vector<StoredBackup> BackupDestination::surplus(const ChangeStore& changes) const {
  auto kept = changes.backups_with_changes();
  auto found = store_->is_remote() ? BackupHistories(kept).surplus(backup_, request_.retention)
                                   : surplus_backups(kept, backup_, request_.retention);
  std::erase_if(kept, [&](const StoredBackup& each) {
    return each.position.cluster != backup_.position.cluster ||
           std::ranges::count(found, each.name, &StoredBackup::name) > 0;
  });
  if (kept.empty() || !changes.chain_of(kept.front().name).files.empty()) return found;
  std::erase_if(found, [&](const StoredBackup& each) {
    const auto chain = changes.chain_of(each.name);
    return !chain.files.empty() && chain.end()->time + kSaveInterval > kept.front().taken;
  });
  return found;
}

void BackupDestination::prune(const SealSource* seal) {
  if (!request_.retention.is_set()) return;
  auto& ports = runner_.observed();
  ChangeStore changes(*store_);
  const auto surplus = this->surplus(changes);
  if (surplus.empty()) return;
  if (const auto why = reason_to_keep(surplus, seal); !why.empty())
    return tell(ports.tell, {Event::Kind::warning, "--keep",
                             "no backup was removed: " + why +
                                 "; if that is intended, move the older backups elsewhere"});
  bool warned = false;
  Result pruned{"pruned", Json::array(), ""};
  for (const auto& each : surplus) {
    try {
      store_->remove(each);
      changes.remove_chain(each.name);
    } catch (const ObjectLocked& locked) {
      if (!std::exchange(warned, true))
        tell(ports.tell,
             {Event::Kind::warning, "--keep",
              std::string(locked.what()) + "; locked backups go once their lock has expired"});
      continue;
    }
    pruned.value.push_back(store_->location(each.name));
    pruned.words += fmt::format("removed {}\n", store_->location(each.name));
  }
  ports.report.results.push_back(std::move(pruned));
}

}  // namespace kcluster
