#include "phases/backup/changes/writer.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "host/temporary_file.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

constexpr std::size_t kFrameEntries = 8U << 20U;  // bytes
/// Another control plane may still be writing a file of the hour before.
constexpr std::chrono::minutes kJoinDelay{5};

/// Makes the frames of one file.
class FrameWriter {
 public:
  FrameWriter(const StoredChanges& last, const EtcdNow& now, const SealSource* seal, NewFile& out)
      : last_(last),
        now_(now),
        seal_(seal),
        out_(out),
        recorder_(now.time),
        header_{last.backup, now.history, last.to + 1, last.to, last.time} {}

  void add(const EtcdEvent& event) {
    if (event.revision != revision_) begin_revision(event.revision);
    digests_ += sha256(event.stored);
    if (event.revision > last_.to) recorder_.add(event);
  }

  /// Returns the mark of the last revision.
  std::string finish() {
    require_same_past();
    header_.time = now_.time;
    write_frame(now_.revision);
    return mark();
  }

 private:
  std::string mark() const {
    return digests_.empty() ? "" : short_cluster_id(hex(sha256(digests_)));
  }

  void require_same_past() const {
    if (revision_ == last_.to && mark() != last_.mark)
      throw ChangesEnded("etcd's data has been replaced since the last changes were saved");
  }

  void begin_revision(std::int64_t revision) {
    require_same_past();
    if (recorder_.bytes() >= kFrameEntries) write_frame(revision_);
    revision_ = revision;
    digests_.clear();
  }

  void write_frame(std::int64_t to) {
    header_.to = to;
    out_.append(frame_bytes(header_, recorder_.take(), seal_));
    header_.from = to + 1;
  }

  const StoredChanges& last_;
  const EtcdNow& now_;
  const SealSource* seal_;
  NewFile& out_;
  ChangeRecorder recorder_;
  FrameHeader header_;
  std::int64_t revision_ = 0;  ///< that is being read
  std::string digests_;        ///< of its events
};

/// The first row of files without a gap that are of one hour, and of an hour that has ended.
std::vector<StoredChanges> next_to_join(const ChangeChain& chain, Time now) {
  const auto hour_of = [](const StoredChanges& file) {
    return std::chrono::floor<std::chrono::hours>(file.time);
  };
  std::vector<StoredChanges> row;
  std::int64_t reached = 0;
  for (const auto& each : chain.files) {
    if (hour_of(each) + std::chrono::hours(1) + kJoinDelay > now) break;
    const bool continues =
        !row.empty() && hour_of(each) == hour_of(row.back()) && each.from - 1 <= reached;
    if (!continues && row.size() > 1) break;
    if (!continues) row.clear();
    reached = row.empty() ? each.to : std::max(reached, each.to);
    row.push_back(each);
  }
  return row.size() > 1 ? row : std::vector<StoredChanges>();
}

/// A run that was killed may have left the joined file beside some of its parts.
void join_files(const std::vector<StoredChanges>& row, ChangeStore& store, const Path& directory,
                const Tell& sink) {
  auto joined = *ChangeChain{row}.end();
  joined.from = row.front().from;
  joined.follows_gap = ChangeChain{row}.follows_gap();
  const bool is_there = std::ranges::any_of(row, [&](const StoredChanges& each) {
    return each.name() == joined.name() && has_intact_frames(*store.open(each));
  });
  TemporaryFile bytes(directory);
  for (const auto& each : is_there ? std::vector<StoredChanges>() : row) {
    const auto file = store.open(each);
    if (!has_intact_frames(*file)) {
      tell(sink, {Event::Kind::warning, store.location(each), "removed, because it is damaged"});
      return store.remove(each);
    }
    read_pieces(*file, 0, file->size(), [&](std::string_view piece) { bytes.append(piece); });
  }
  if (!is_there) store.put(joined, bytes);
  for (const auto& each : row)
    if (each.name() != joined.name()) store.remove(each);
}

}  // namespace

EtcdNow etcd_now(const Etcd& etcd, const Clock& clock) {
  Attempt<EtcdNow> now;
  for (const auto& endpoint : etcd.endpoints()) {
    now = attempt([&] {
      const auto history = short_cluster_id(member_id_text(etcd.status(endpoint).cluster_id));
      const auto revision = etcd.revision(endpoint);
      return EtcdNow{&etcd, history, revision, std::chrono::ceil<Seconds>(clock.now())};
    });
    if (now) return *now;
  }
  throw Error("cannot read etcd's changes: " + now.why, "see `kcluster etcd status`");
}

StoredChanges stage_changes(const StoredChanges& last, const EtcdNow& now, const SealSource* seal,
                            NewFile& out) {
  if (now.revision < last.to)
    throw ChangesEnded("etcd has gone back behind the last changes that were saved");
  FrameWriter writer(last, now, seal, out);
  const auto compacted = now.etcd->watch(last.mark.empty() ? last.to + 1 : last.to, now.revision,
                                         [&](const EtcdEvent& event) { writer.add(event); });
  if (compacted > 0) throw ChangesEnded("etcd has compacted changes that were not saved yet");
  StoredChanges file{last.backup, last.lineage, last.to + 1, now.revision, now.time};
  file.mark = writer.finish();
  file.follows_gap = last.follows_gap;
  return file;
}

void join_old_changes(const std::string& backup, Time now, ChangeStore& store,
                      const Path& temporary_directory, const Tell& sink) {
  for (;;) {
    const auto row = next_to_join(store.chain_of(backup), now);
    if (row.empty()) return;
    join_files(row, store, temporary_directory, sink);
  }
}

Frame etcd_history(const EtcdNow& now) {
  for (std::int64_t from = 2;;) {  // Revision 1 has no event.
    ChangeRecorder recorder(now.time, ChangeRecorder::Entries::dropped);
    const auto compacted =
        now.etcd->watch(from, now.revision, [&](const EtcdEvent& event) { recorder.add(event); });
    if (compacted == 0)
      return {{"", now.history, from, now.revision, recorder.first_time()},
              recorder.take().changes};
    from = std::max(from, compacted) + 1;
  }
}

}  // namespace kcluster
