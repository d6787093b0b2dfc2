#include "phases/backup/changes/reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <future>

#include "base/attempt.h"

namespace kcluster {

void ChangeReader::read_changes(const Frame& frame, const PointInTime& moment, const Take& take,
                                Reach& reach) const {
  const auto before = reach.revision;
  EntryPlace place{static_cast<std::uint32_t>(frames_.size() - 1)};
  for (const auto& change : frame.changes) {
    place = {place.frame, place.offset + place.size, change.size};
    if (change.revision <= before) continue;
    if (change.revision > reach.revision && moment.is_before(change)) {
      reach.revision = moment.revision.value_or(change.revision - 1);
      reach.time = moment.time.value_or(change.time);
      reach.is_at_moment = true;
      return;
    }
    take(change, place);
    reach.revision = change.revision;
  }
  reach.revision = std::min(frame.header.to, moment.revision.value_or(frame.header.to));
  reach.time = std::max(reach.time, frame.header.time);
  if (moment.time && reach.time >= *moment.time) reach.time = *moment.time;
  reach.is_at_moment = reach.time == moment.time || reach.revision == moment.revision;
}

/// Throws Error at its first frame that cannot be used.
void ChangeReader::read_file(std::size_t file, const PointInTime& moment, const Take& take,
                             Reach& reach) {
  const auto& bytes = *files_[file];
  std::uint64_t offset = 0;
  do {
    const auto frame = read_frame(bytes, offset, key_);
    const auto& header = frame.header;
    if (reach.history.empty()) reach.history = header.history;
    if (header.backup != backup_.name || header.history != reach.history)
      throw Error("it belongs to another backup");
    if (header.from - 1 > reach.revision)
      throw Error(fmt::format("revisions {} to {} are missing before it", reach.revision + 1,
                              header.from - 1));
    frames_.push_back({file, std::exchange(offset, frame.end), frame.checksum});
    if (header.to >= reach.revision) read_changes(frame, moment, take, reach);
  } while (offset < bytes.size() && !reach.is_at_moment);
}

/// Another node may have saved the same writes, so a damaged file need not be the end.
void ChangeReader::read_files(const PointInTime& moment, const Take& take, Reach& reach) {
  std::int64_t lacking = 0;  // the last revision of the file with the fault
  for (const auto& each : store_.chain_of(backup_.name).files) {
    if (reach.is_at_moment) return;
    if (each.to <= reach.revision && each.time <= reach.time) continue;
    if (each.from - 1 > reach.revision) {
      if (reach.fault.empty())
        reach.fault = fmt::format("the file with revision {} is missing", reach.revision + 1);
      return;
    }
    files_.push_back(store_.open(each));
    auto read = attempt([&] { read_file(files_.size() - 1, moment, take, reach); });
    if (read && !reach.is_at_moment && reach.revision < each.to) read = {{}, "it is cut off"};
    if (!read && reach.fault.empty()) {
      reach.fault = store_.location(each) + ": " + read.why;
      lacking = each.to;
    }
    if (read && (reach.is_at_moment || reach.revision >= lacking)) reach.fault.clear();
  }
}

Reach ChangeReader::read(std::int64_t revision, const PointInTime& moment, const Take& take) {
  const auto chain = store_.chain_of(backup_.name);
  Reach reach{revision > 0 || chain.files.empty() ? revision : chain.files.front().from - 1,
              backup_.taken};
  reach.is_at_moment = reach.revision == moment.revision;
  if (attempt([&] { read_files(moment, take, reach); })) return reach;
  store_.list_again();  // The timer may have joined files since they were listed.
  reach.fault.clear();
  read_files(moment, take, reach);
  return reach;
}

Frame ChangeReader::read_again(std::uint32_t frame) const {
  const auto& place = frames_.at(frame);
  auto again = read_frame(*files_[place.file], place.offset, key_);
  if (again.checksum != place.checksum)
    throw Error("a file of changes was modified while it was read", "run the same command again");
  return again;
}

// Unpacking takes most of a restore's time, so a few frames are unpacked at once, each only up to
// the last entry that is needed.
void ChangeReader::read_entries(std::span<const EntryPlace> places,
                                const std::function<void(std::string entry)>& take) const {
  constexpr std::size_t kFramesAtOnce = 4;
  struct Unpacking {
    std::span<const EntryPlace> places;
    std::future<std::string> entries;
  };
  std::deque<Unpacking> begun;
  while (!places.empty() || !begun.empty()) {
    if (!places.empty() && begun.size() < kFramesAtOnce) {
      const auto frame = places.front().frame;
      const std::span own(places.begin(),
                          std::ranges::upper_bound(places, frame, {}, &EntryPlace::frame));
      const auto size = std::size_t{own.back().offset} + own.back().size;
      begun.push_back(
          {own, std::async(std::launch::async, &Frame::entries, read_again(frame), size)});
      places = places.subspan(own.size());
      continue;
    }
    const auto entries = begun.front().entries.get();
    for (const auto& place : begun.front().places) take(entries.substr(place.offset, place.size));
    begun.pop_front();
  }
}

}  // namespace kcluster
