#include "phases/etcd/objects/source.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "host/rfc3339.h"
#include "host/temporary_file.h"
#include "node/advance.h"
#include "node/reach.h"
#include "phases/backup/backup.h"
#include "phases/backup/changes/snapshot_at.h"
#include "phases/backup/changes/writer.h"
#include "phases/etcd/objects/accident.h"
#include "phases/etcd/objects/words.h"

namespace kcluster {
namespace {

constexpr const char* kEtcdsHistory = "etcd's history";

std::shared_ptr<Etcd> own_etcd(const Ports& ports) {
  auto access = etcd_access(reach_etcd({}, ports.files), ports.files);
  access.largest_response = kLargestEvent;
  return ports.etcd(access);
}

Advance reading_pace(Runner& runner) {
  return told_advance("backup", runner.observed().tell, runner.stop());
}

/// nullopt: the history does not go back that far.
std::optional<std::int64_t> revision_in_history(const PointInTime& moment, const Frame& history) {
  const auto& header = history.header;
  if (moment.revision) {
    const bool is_within = *moment.revision >= header.from - 1 && *moment.revision <= header.to;
    return is_within ? moment.revision : std::nullopt;
  }
  if (!moment.time || *moment.time < header.time) return std::nullopt;
  const auto later = std::ranges::find_if(
      history.changes, [&](const KeyChange& each) { return moment.is_before(each); });
  return later == history.changes.end() ? header.to : later->revision - 1;
}

void note_time(const KeyChange& change, ChangeTimes& times) {
  auto& time = change.begins_deletion ? times.deleted : times.written;
  if (change.begins_deletion || !change.is_deletion) time = change.time;
}

void add_later_times(const BackupFile* backup, const ObjectReaders& readers,
                     SelectedObjects& selected) {
  // Hashes, because the keys of 50,000 objects would take 12 MB. A collision only costs an entry.
  const auto hash = [](const StoredKey& key) {
    return std::hash<std::string>()(key.type + "/" + key.space + "/" + key.name);
  };
  std::vector<std::size_t> wanted;
  for (const auto& each : selected.objects) wanted.push_back(hash(stored_key_of(each)));
  std::ranges::sort(wanted);
  const auto note = [&](const KeyChange& change) {
    if (change.time <= selected.time) return;
    if (const auto key = StoredKey::parse(change.key);
        std::ranges::binary_search(wanted, hash(key)))
      note_time(change, selected.later[key]);
  };
  if (backup != nullptr) backup->read_changes(note);
  if (const auto history = attempt(readers.etcd_history))
    std::ranges::for_each(history->changes, note);
}

SelectedObjects objects_at(const Accident& accident, std::vector<SavedObject> objects,
                           const std::string& source) {
  SelectedObjects selected{std::move(objects), source, accident.first.time};
  selected.notes.push_back(fmt::format("that is just before the deletion of {} (--at revision={})",
                                       accident.first.title(), accident.first.revision - 1));
  if (const auto& earlier = accident.earlier)
    selected.notes.push_back(
        fmt::format("{} was deleted before that, at {}, and needs --at revision={}",
                    earlier->title(), rfc3339(earlier->time), earlier->revision - 1));
  return selected;
}

/// A backup that was taken right after the accident still has the minutes before it.
SelectedObjects objects_of_file(const BackupChoice& choice, const KeyFilter& filter,
                                const ObjectReaders& readers, Runner& runner) {
  BackupFile backup(choice, runner, reading_pace(runner));
  try {
    return {readers.from_backup(backup), backup.name(), backup.taken()};
  } catch (const NotInBackup&) {
    const auto& ports = runner.observed();
    AccidentFinder finder(filter);
    const auto taken = backup.taken().value_or(ports.clock.now());
    for (const auto& each : history_in(backup.snapshot(), backup.digest(), taken).changes)
      finder.add(each);
    const auto accident = finder.find();
    if (!accident) throw;
    backup.go_back_to(accident->first.revision - 1, accident->first.time, ports,
                      reading_pace(runner));
    return objects_at(*accident, readers.from_backup(backup), backup.name());
  }
}

class DeletionSearch {
 public:
  DeletionSearch(const KeyFilter& filter, const ObjectReaders& readers, Runner& runner)
      : filter_(filter),
        readers_(readers),
        runner_(runner),
        history_(attempt(readers.etcd_history)) {
    if (!history_) warn("etcd's history was not searched: " + history_.why);
  }

  SelectedObjects run() {
    std::vector<StoredBackup> backups;
    try {
      choice_ = readers_.choice();
      store_ = store_of(choice_, runner_);
      if (store_) backups = candidates_of(choice_, *store_);
      if (backups.empty()) BackupFile(choice_, runner_, {});  // says why there is none
    } catch (const Interrupted&) {
      throw;
    } catch (Error& error) {
      if (auto found = from_history(accident_in(nullptr))) return *std::move(found);
      error.during.emplace_back(
          "looking for a backup, as etcd's last minutes have no such deletion");
      throw;
    }
    remember_key();
    backups = backups_for({}, std::move(backups), ChangeStore(*store_));
    for (const auto& each : backups)
      if (auto found = from_stored(each, &each == &backups.front())) return *std::move(found);
    if (missing_) throw NotInBackup(*missing_);
    throw NotInBackup(
        fmt::format("neither etcd's history nor any of {} backups has what you have named",
                    backups.size()),
        "list what the newest has with `kcluster etcd objects`");
  }

 private:
  void warn(const std::string& text) const {
    tell(runner_.observed().tell, {Event::Kind::warning, "", text});
  }

  /// A passphrase can be read only once.
  void remember_key() {
    choice_.read_key = [this, read = choice_.read_key](const std::string& name,
                                                       SealSource::Kind kind, Runner& runner) {
      if (!key_) key_ = read(name, kind, runner);
      return SealSource{key_->kind, key_->secret.clone()};
    };
  }

  /// In the backup's changes, and then in etcd's history if `with_history` is set.
  std::optional<Accident> accident_in(const StoredBackup* backup, bool with_history = true) {
    AccidentFinder finder(filter_);
    const auto history = backup != nullptr ? read_changes(*backup, finder) : "";
    if (!with_history || !history_) return finder.find();
    // Changes from before a restore are no part of etcd's present past.
    AccidentFinder apart(filter_);
    auto& continued = history == history_->header.history ? finder : apart;
    for (const auto& each : history_->changes) continued.add(each);
    const auto found = continued.find();
    return found ? found : finder.find();
  }

  /// Returns their history; "" if there are none.
  std::string read_changes(const StoredBackup& backup, AccidentFinder& finder) {
    const ChangeStore changes(*store_);
    if (changes.chain_of(backup.name).files.empty()) return "";
    const auto reach = attempt([&] {
      const bool is_encrypted = backup.kind == sealed_names || backup.kind == age_names;
      if (is_encrypted)
        choice_.read_key(store_->location(backup.name), SealSource::Kind::key_file, runner_);
      return ChangeReader(changes, backup, is_encrypted ? &*key_ : nullptr)
          .read(backup.position.revision, {},
                [&](const KeyChange& each, auto&) { finder.add(each); });
    });
    if (const auto fault = reach ? reach->fault : reach.why; !fault.empty())
      warn("not all saved changes were searched: " + fault);
    return reach ? reach->history : "";
  }

  /// Remembers why the newest state does not do, for the case that none does.
  std::optional<SelectedObjects> try_state(const std::function<SelectedObjects()>& select) {
    try {
      return select();
    } catch (const NotInBackup& missing) {
      if (!missing_) missing_ = missing;
      return std::nullopt;
    }
  }

  std::optional<SelectedObjects> from_history(const std::optional<Accident>& accident) {
    if (!accident || !history_ ||
        !revision_in_history({{}, accident->first.revision - 1}, *history_))
      return std::nullopt;
    return try_state([&] {
      auto selected =
          objects_at(*accident, readers_.from_etcd(accident->first.revision - 1), kEtcdsHistory);
      if (!store_ || ChangeStore(*store_).chains().empty())
        selected.notes.emplace_back(
            "etcd keeps that state for only a few minutes; a backup taken now keeps it for good");
      return selected;
    });
  }

  std::optional<SelectedObjects> from_stored(const StoredBackup& stored, bool is_newest) {
    const auto accident = accident_in(&stored, is_newest);
    if (auto found = is_newest ? from_history(accident) : std::nullopt) return found;
    if (accident)
      if (auto found = from_backup(stored, accident)) return found;
    auto found = from_backup(stored, std::nullopt);
    if (found && is_newest && !accident && history_)
      found->notes.emplace_back(
          "nothing of it is known to be deleted since; for an earlier deletion, add --at");
    return found;
  }

  std::optional<SelectedObjects> from_backup(const StoredBackup& stored,
                                             const std::optional<Accident>& accident) {
    std::optional<PointInTime> moment;
    if (accident) moment = {{}, accident->first.revision - 1};
    std::optional<BackupFile> backup;
    try {
      backup.emplace(choice_, store_, stored, moment, runner_, reading_pace(runner_));
    } catch (const Error& error) {
      if (!is_damage(error)) throw;
      warn(std::string(error.what()) + "; trying an earlier state");
      return std::nullopt;
    }
    if (!filter_.may_be_in(backup->snapshot())) return std::nullopt;
    return try_state([&]() -> SelectedObjects {
      auto objects = readers_.from_backup(*backup);
      if (accident) return objects_at(*accident, std::move(objects), backup->name());
      return {std::move(objects), backup->name(), backup->taken()};
    });
  }

  const KeyFilter& filter_;
  const ObjectReaders& readers_;
  Runner& runner_;
  const Attempt<Frame> history_;
  BackupChoice choice_;
  std::shared_ptr<BackupStore> store_;
  std::optional<SealSource> key_;
  std::optional<NotInBackup> missing_;
};

bool names_one_backup(const BackupChoice& named, Runner& runner) {
  if (named.file.empty()) return false;
  return is_s3_url(named.file) ? has_backup_ending(named.file) : !store_of(named, runner);
}

}  // namespace

SelectedObjects objects_of_backup(const BackupChoice& named, bool with_later,
                                  const ObjectReaders& readers, Runner& runner) {
  if (!named.at.empty() && named.file.empty()) {
    const auto moment = parse_moment(named.at, runner.observed().clock.now());
    const auto history = attempt(readers.etcd_history);
    if (const auto revision = history ? revision_in_history(moment, *history) : std::nullopt) {
      SelectedObjects selected{readers.from_etcd(*revision), kEtcdsHistory, moment.time};
      for (const auto& each : history->changes)
        if (!selected.time && each.revision > *revision) selected.time = each.time;
      if (!selected.time) selected.time = runner.observed().clock.now();
      if (with_later) add_later_times(nullptr, readers, selected);
      return selected;
    }
  }
  const BackupFile backup(readers.choice(), runner, reading_pace(runner));
  SelectedObjects selected{readers.from_backup(backup), backup.name(), backup.taken()};
  if (with_later) add_later_times(&backup, readers, selected);
  return selected;
}

SelectedObjects objects_before_deletion(const BackupChoice& named, const KeyFilter& filter,
                                        const ObjectReaders& readers, Runner& runner) {
  if (!named.at.empty()) return objects_of_backup(named, false, readers, runner);
  if (names_one_backup(named, runner))
    return objects_of_file(readers.choice(), filter, readers, runner);
  return DeletionSearch(filter, readers, runner).run();
}

Frame history_of_own_etcd(const Ports& ports) {
  return etcd_history(etcd_now(*own_etcd(ports), ports.clock));
}

void with_own_etcd_at(std::int64_t revision, const Ports& ports, const std::stop_token& stop,
                      const std::function<void(const BackupFile& snapshot)>& use) {
  const auto etcd = own_etcd(ports);
  const auto pace = told_advance("backup", ports.tell, stop);
  const auto path = temporary_directory(ports) / "etcd-history.db";
  StagedFiles staged(ports.files);
  save_snapshot({backup_member(look_at_health(*etcd)).endpoint, *etcd}, path, staged, pace,
                ports.tell);
  BackupFile snapshot(path, nullptr, staged);
  try {
    snapshot.go_back_to(revision, {}, ports, pace);
  } catch (const Compacted& compacted) {
    throw NotInBackup(compacted.what(), "name a backup from before the deletion");
  }
  use(snapshot);
}

}  // namespace kcluster
