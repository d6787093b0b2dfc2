#include "phases/backup/changes/frame.h"

#include "archive/unpack.h"
#include "base/attempt.h"
#include "base/json_in.h"
#include "base/unix_time.h"
#include "host/memory_stream.h"
#include "host/rfc3339.h"
#include "pki/digest.h"
#include "snapshot/bytes.h"

namespace kcluster {
namespace {

constexpr std::string_view kFrameMagic = "kcluster-changes-1\n";
constexpr std::size_t kLengthBytes = 8, kChecksumBytes = 32;
/// Of a frame, and of what its parts unpack to. A writer ends one after 8 MiB of entries.
constexpr std::uint64_t kLargestFrame = 256U << 20U;
enum ChangeFlag : unsigned { deletion = 1, begins_deletion = 2, was_owned = 4 };

Error damaged_frame(const std::string& why) { return Error("it is damaged: " + why); }

/// Reads numbers and texts from the front of untrusted bytes.
class FrameCursor {
 public:
  explicit FrameCursor(std::string_view bytes) : rest_(bytes) {}

  bool at_end() const { return rest_.empty(); }
  std::string_view text(std::uint64_t size) {
    if (size > rest_.size()) throw damaged_frame("a length goes beyond its end");
    return std::exchange(rest_, rest_.substr(size)).substr(0, size);
  }
  std::uint64_t integer(std::size_t size) { return number(text(size), 0, size); }
  std::string_view counted_text() { return text(integer(kLengthBytes)); }

 private:
  std::string_view rest_;
};

void add_counted(std::string& to, std::string_view text) {
  add_le(to, text.size(), kLengthBytes);
  to += text;
}

std::string packed(std::string_view bytes) { return bytes.empty() ? "" : gzipped(bytes); }

std::string unpacked(std::string_view bytes) {
  std::string all;
  if (bytes.empty()) return all;
  gunzip(MemoryBytes(std::string(bytes)), "a frame of changes", [&](std::string_view piece) {
    if (all.size() + piece.size() > kLargestFrame) throw damaged_frame("a frame is too large");
    all += piece;
  });
  return all;
}

std::string index_bytes(const std::vector<KeyChange>& changes) {
  std::string index;
  for (const auto& each : changes) {
    add_le(index, static_cast<std::uint64_t>(each.revision), 8);
    add_le(index, static_cast<std::uint64_t>(each.previous_revision), 8);
    add_le(index, static_cast<std::uint64_t>(std::chrono::system_clock::to_time_t(each.time)), 8);
    add_le(index,
           (each.is_deletion ? deletion : 0U) | (each.begins_deletion ? begins_deletion : 0U) |
               (each.was_owned ? was_owned : 0U),
           1);
    add_le(index, each.size, 4);
    add_le(index, each.key.size(), 4);
    index += each.key;
  }
  return index;
}

std::vector<KeyChange> read_index(std::string_view bytes, const FrameHeader& header) {
  std::vector<KeyChange> changes;
  auto least = header.from;
  for (FrameCursor index(bytes); !index.at_end();) {
    auto& change = changes.emplace_back();
    change.revision = static_cast<std::int64_t>(index.integer(8));
    change.previous_revision = static_cast<std::int64_t>(index.integer(8));
    change.time = unix_time(static_cast<std::int64_t>(index.integer(8)));
    const auto flags = index.integer(1);
    change.is_deletion = (flags & deletion) != 0;
    change.begins_deletion = (flags & begins_deletion) != 0;
    change.was_owned = (flags & was_owned) != 0;
    change.size = static_cast<std::uint32_t>(index.integer(4));
    change.key = index.text(index.integer(4));
    if (change.revision < least || change.revision > header.to)
      throw damaged_frame("its revisions are out of order");
    least = change.revision;
  }
  return changes;
}

FrameHeader read_header(std::string_view text) {
  const auto fields = parse_json(text);
  const auto time = parse_time(string_in(fields, "/time"));
  const auto &from = value_in(fields, "/from"), &to = value_in(fields, "/to");
  if (!time || !from.is_number_unsigned() || !to.is_number_unsigned())
    throw damaged_frame("a header is invalid");
  return {string_in(fields, "/backup"), string_in(fields, "/history"), from, to, *time};
}

std::string checked_body(const FileBytes& file, std::uint64_t offset, Frame& frame) {
  std::string head(kFrameMagic.size() + kLengthBytes, '\0');
  if (file.size() - offset < head.size() + kChecksumBytes) throw damaged_frame("it is cut off");
  file.read(offset, head);
  const auto size = number(head, kFrameMagic.size(), kLengthBytes);
  if (!head.starts_with(kFrameMagic)) throw damaged_frame("a frame has no valid beginning");
  if (size > kLargestFrame || size > file.size() - offset - head.size() - kChecksumBytes)
    throw damaged_frame("it is cut off");
  std::string body(size + kChecksumBytes, '\0');
  file.read(offset + head.size(), body);
  frame.checksum = body.substr(size);
  frame.end = offset + head.size() + body.size();
  body.resize(size);
  if (sha256(body) != frame.checksum) throw damaged_frame("a frame's SHA-256 does not match");
  return body;
}

std::string decrypted_body(std::string body, const SealSource& key) {
  const MemoryBytes sealed(std::move(body));
  if (!sealed_kind(sealed)) throw Error("it is not encrypted, although its backup is");
  const SealedBytes plain(sealed, key);
  std::string text(plain.size(), '\0');
  plain.read(0, text);
  return text;
}

}  // namespace

std::string Frame::entries(std::size_t size) const {
  if (size > kLargestFrame) throw damaged_frame("a frame is too large");
  auto head = gunzip_head(MemoryBytes(packed_entries), "a frame of changes", size);
  if (head.size() != size) throw damaged_frame("its entries do not fit its index");
  return head;
}

std::string frame_bytes(const FrameHeader& header, const ChangeBatch& batch,
                        const SealSource* seal) {
  const Json fields{{"backup", header.backup},
                    {"history", header.history},
                    {"from", header.from},
                    {"to", header.to},
                    {"time", rfc3339(header.time)}};
  std::string body;
  add_counted(body, fields.dump());
  add_counted(body, packed(index_bytes(batch.changes)));
  add_counted(body, packed(batch.entries));
  if (seal != nullptr) {
    MemoryNewFile result([&](const std::string& sealed) { body = sealed; });
    SealedNewFile sealing(result, *seal);
    sealing.append(body);
    sealing.keep();
  }
  std::string frame(kFrameMagic);
  add_counted(frame, body);
  return frame + sha256(body);
}

Frame read_frame(const FileBytes& file, std::uint64_t offset, const SealSource* key) {
  Frame frame;
  auto body = checked_body(file, offset, frame);
  if (key != nullptr) body = decrypted_body(std::move(body), *key);
  FrameCursor parts(body);
  frame.header = read_header(parts.counted_text());
  frame.changes = read_index(unpacked(parts.counted_text()), frame.header);
  frame.packed_entries = parts.counted_text();
  return frame;
}

bool has_intact_frames(const FileBytes& file) {
  const auto checked = attempt([&] {
    for (Frame frame; frame.end < file.size();) checked_body(file, frame.end, frame);
  });
  return checked && file.size() > 0;
}

}  // namespace kcluster
