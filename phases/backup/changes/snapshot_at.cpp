#include "phases/backup/changes/snapshot_at.h"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>

#include "base/attempt.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "host/temporary_file.h"
#include "phases/backup/archive.h"
#include "pki/digest.h"
#include "snapshot/bolt_edit.h"
#include "snapshot/key_store.h"
#include "snapshot/message_fields.h"
#include "snapshot/resources.h"
#include "snapshot/revision.h"

namespace kcluster {
namespace {

BoltFile opened_database(const FileBytes& bytes, std::uint64_t size) {
  Damages none;
  return required(open_bolt(bytes, size, none), "the database changed after it was verified");
}

struct KeptWrite {
  Revision revision;
  EntryPlace place;
};

/// What the changes have done to one key.
struct KeyFate {
  std::optional<KeptWrite> first_deletion, last_put;  ///< no put if its last write deletes it
  bool is_in_backup = false;
};

/// A tombstone is written only for a key that the backup has, as etcd would do it.
std::vector<KeptWrite> writes_to_add(std::unordered_map<std::string, KeyFate>& fates,
                                     const BoltFile& database) {
  count_resources(database, [&](std::string_view key, std::string_view) {
    if (const auto fate = fates.find(std::string(key)); fate != fates.end())
      fate->second.is_in_backup = true;
  });
  std::vector<KeptWrite> writes;
  for (const auto& [key, fate] : fates) {
    if (fate.first_deletion && fate.is_in_backup) writes.push_back(*fate.first_deletion);
    if (fate.last_put) writes.push_back(*fate.last_put);
  }
  std::ranges::sort(writes, {}, [](const KeptWrite& each) {
    return std::pair(each.revision.main, each.revision.sub);
  });
  return writes;
}

std::int64_t revision_of(const SnapshotContents& contents) {
  return std::max<std::int64_t>({contents.revision, contents.compacted, 1});
}

}  // namespace

MovedSnapshot::MovedSnapshot(const FileBytes& snapshot, Digest digest, const std::string& name,
                             Path temporary_directory, Advance pace)
    : directory_(std::move(temporary_directory)),
      pace_(std::move(pace)),
      database_(std::make_unique<TemporaryFile>(directory_)) {
  const auto report = copy_snapshot(snapshot, digest, *database_, pace_);
  require_sound(report, name);
  original_ = report.contents;
}

MovedSnapshot::~MovedSnapshot() = default;

Reach MovedSnapshot::go_forward(ChangeReader& changes, const PointInTime& moment) {
  std::unordered_map<std::string, KeyFate> fates;
  Revision last;
  auto reach =
      changes.read(revision_of(original_), moment, [&](const KeyChange& change, const auto& place) {
        last = {change.revision, change.revision == last.main ? last.sub + 1 : 0,
                change.is_deletion};
        auto& fate = fates[change.key];
        if (change.is_deletion && !fate.first_deletion) fate.first_deletion = {last, place};
        fate.last_put = change.is_deletion ? std::nullopt : std::optional(KeptWrite{last, place});
      });
  const auto database = opened_database(*database_, database_->size());
  const auto writes = writes_to_add(fates, database);
  std::vector<EntryPlace> places(writes.size());
  std::ranges::transform(writes, places.begin(), &KeptWrite::place);
  BoltEditor editor(*database_, database.meta);
  editor.replace_tail("key", std::nullopt, [&](const BoltEditor::Add& add) {
    std::size_t done = 0;
    changes.read_entries(places, [&](std::string entry) {
      const auto& revision = writes[done++].revision;
      add({revision_bytes(revision.main, revision.sub) + (revision.tombstone ? "t" : ""),
           std::move(entry)});
      if (pace_) pace_(done, writes.size());
    });
  });
  editor.commit();
  return reach;
}

void MovedSnapshot::go_back(std::int64_t revision) {
  if (revision < original_.compacted)
    throw Compacted(
        fmt::format("etcd has compacted its history up to revision {}, so revision {} is gone",
                    original_.compacted, revision));
  BoltEditor editor(*database_, opened_database(*database_, database_->size()).meta);
  editor.replace_tail("key", revision_bytes(revision + 1, 0), [](const BoltEditor::Add&) {});
  editor.commit();
}

std::string MovedSnapshot::checksum() const {
  Sha256 sum;
  read_pieces(*database_, 0, database_->size(), [&](std::string_view piece) { sum.add(piece); });
  return sum.finish();
}

std::unique_ptr<FileBytes> MovedSnapshot::as_snapshot() {
  database_->append(checksum());
  return std::move(database_);
}

std::unique_ptr<FileBytes> MovedSnapshot::as_archive(const ArchiveSeen& archive,
                                                     const FileBytes& original, Time time) {
  const auto sum = checksum();
  database_->append(sum);
  const auto report = examine_written(*database_, sum, pace_);
  require_sound(report, "with its changes");
  auto result = std::make_unique<TemporaryFile>(directory_);
  ArchiveWriter writer(*result, std::chrono::system_clock::to_time_t(time));
  const auto append = [&](std::string_view piece) { writer.append(piece); };
  for (const auto& entry : archive.files) {
    const bool is_snapshot = entry.name == archive::snapshot_name;
    const auto size = is_snapshot ? database_->size() : entry.size;
    writer.begin(entry.name, entry.mode, size);
    read_pieces(is_snapshot ? *database_ : original, is_snapshot ? 0 : entry.offset, size, append);
  }
  auto manifest = archive.manifest;
  manifest["created"] = rfc3339(time);
  manifest["snapshot"] = snapshot_manifest(report);
  writer.finish(std::move(manifest));
  return result;
}

Frame history_in(const FileBytes& snapshot, Digest digest, Time taken) {
  const auto report = examine_snapshot(snapshot, digest);
  require_sound(report, "of the backup");
  const auto compacted = std::max<std::int64_t>(report.contents.compacted, 0);
  ChangeRecorder recorder(taken, ChangeRecorder::Entries::dropped);
  std::unordered_map<std::string, std::string> previous;  // of the keys that have a history
  const auto database = opened_database(snapshot, report.size);
  const auto walk = [&](const auto& visit) {
    for_each_item(database, "key", [&](std::string_view entry, const BoltValue& value) {
      const auto stored = value.head(value.size());
      const std::string key(MessageFields(stored).bytes(kv_key));
      if (!key.empty()) visit(parse_revision(entry).value(), key, stored);
    });
  };
  walk([&](const Revision& revision, const std::string& key, const std::string&) {
    if (revision.main > compacted) previous[key];
  });
  walk([&](const Revision& revision, const std::string& key, const std::string& stored) {
    const auto last = previous.find(key);
    if (last == previous.end()) return;
    if (revision.main > compacted)
      recorder.add({revision.tombstone, revision.main, stored, last->second});
    last->second = revision.tombstone ? "" : stored;
  });
  return {{"", "", compacted + 1, revision_of(report.contents), recorder.first_time()},
          recorder.take().changes};
}

}  // namespace kcluster
