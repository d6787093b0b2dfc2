#include "snapshot/log_tail.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "base/attempt.h"
#include "base/error.h"
#include "snapshot/bytes.h"
#include "snapshot/crc32c.h"
#include "snapshot/message_fields.h"

namespace kcluster {
namespace {

constexpr std::int64_t kEntryRecord = 2, kChecksumRecord = 4;
constexpr std::uint64_t kLengthBytes = 8, kDiskSector = 512;

/// The index of the first entry in "SEQUENCE-INDEX.wal"; nullopt: it is another file.
std::optional<std::uint64_t> first_index_of(const std::string& name) {
  constexpr std::size_t kDigits = 16;
  if (name.size() != 2 * kDigits + 5 || !name.ends_with(".wal")) return std::nullopt;
  std::uint64_t index = 0;
  const char* begin = name.data() + kDigits + 1;
  if (std::from_chars(begin, begin + kDigits, index, 16).ptr != begin + kDigits)
    return std::nullopt;
  return index;
}

/// A segment is filled with zeros in advance, so they remain in a sector that was never written.
bool has_unwritten_sector(std::string_view record, std::uint64_t offset) {
  while (!record.empty()) {
    const auto part = record.substr(0, kDiskSector - offset % kDiskSector);
    if (part.find_first_not_of('\0') == std::string_view::npos) return true;
    record.remove_prefix(part.size());
    offset += part.size();
  }
  return false;
}

class LogReader {
 public:
  explicit LogReader(const SnapshotContents& database) : database_(database) {}

  /// Throws Error where it is damaged; the entries before that place stay.
  void read_segment(const Path& path, bool is_last, const Files& files) {
    const auto file = files.open(path);
    if (!file) throw Error("there is no file " + path.string());
    std::string length(kLengthBytes, '\0'), record;
    for (std::uint64_t at = 0; at + kLengthBytes <= file->size();) {
      file->read(at, length);
      const auto word = le64(length, 0);
      if (word == 0) return;
      const std::uint64_t size = word & ((1ULL << 56U) - 1), padding = (word >> 56U) & 7U;
      at += kLengthBytes;
      const bool is_cut_off = size > file->size() - at;
      if (!is_cut_off) {
        record.resize(size);
        file->read(at, record);
      }
      if (is_cut_off || !take_record(record)) {
        if (is_last && (is_cut_off || has_unwritten_sector(record, at))) return;
        throw Error(fmt::format("{} is damaged at byte {}", path.string(), at - kLengthBytes));
      }
      at += size + padding;
    }
  }

  std::vector<std::string> requests() && {
    std::erase(requests_, "");
    return std::move(requests_);
  }

 private:
  /// False: it is damaged.
  bool take_record(std::string_view bytes) {
    const MessageFields record(bytes);
    const auto checksum = static_cast<std::uint32_t>(record.number(2));
    if (!record.is_valid()) return false;
    if (record.number(1) == kChecksumRecord) checksum_ = Crc32c(checksum);
    checksum_.add(record.bytes(3));
    if (checksum_.value() != checksum) return false;
    if (record.number(1) == kEntryRecord) take_entry(record.message(3));
    return true;
  }

  /// raftpb.Entry{1 type, 2 term, 3 index, 4 data}. An entry replaces all from its index on.
  void take_entry(const MessageFields& entry) {
    const auto term = static_cast<std::uint64_t>(entry.number(2));
    const auto index = static_cast<std::uint64_t>(entry.number(3));
    // One of an older term was given up when a new leader sent its database.
    if (index <= database_.consistent_index || term < database_.term) return requests_.clear();
    const auto position = index - database_.consistent_index - 1;
    if (position > requests_.size())
      throw Error(fmt::format("the log lacks the entries {} to {}",
                              database_.consistent_index + requests_.size() + 1, index - 1));
    requests_.resize(position);
    const bool changes_members = entry.number(1) != 0;
    requests_.emplace_back(changes_members ? "" : entry.bytes(4));
  }

  const SnapshotContents& database_;
  Crc32c checksum_;
  std::vector<std::string> requests_;  ///< one for each index; "": that entry has none
};

/// From the last one that begins no later than the entry `index`.
std::vector<Path> segments_from(std::uint64_t index, const Path& directory, const Files& files) {
  std::vector<Path> segments;
  for (const auto& name : files.list(directory).value_or(std::vector<std::string>{})) {
    const auto first = first_index_of(name);
    if (!first) continue;
    if (*first <= index) segments.clear();
    segments.push_back(directory / name);
  }
  if (segments.empty()) throw Error("there is no log in " + directory.string());
  return segments;
}

}  // namespace

LogTail read_log_tail(const Path& directory, const SnapshotContents& database, const Files& files) {
  LogReader reader(database);
  const auto read = attempt([&] {
    const auto segments = segments_from(database.consistent_index + 1, directory, files);
    for (const auto& path : segments) reader.read_segment(path, path == segments.back(), files);
  });
  return {std::move(reader).requests(), read.why};
}

}  // namespace kcluster
