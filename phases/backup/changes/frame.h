#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "archive/sealed_file.h"
#include "host/stream.h"
#include "phases/backup/changes/change.h"

/// A file of changes is a row of frames. Each has its own checksum and encryption, so two files are
/// joined by putting one behind the other, also by a node that cannot decrypt them.
namespace kcluster {

struct FrameHeader {
  std::string backup;             ///< the name of the one that it continues; "": etcd's own history
  std::string history;            ///< as in BackupPosition
  std::int64_t from = 0, to = 0;  ///< revisions; `to` is `from` - 1 if there was none
  Time time = {};                 ///< all writes up to then are in this frame or before it
};

struct Frame {
  FrameHeader header;
  std::vector<KeyChange> changes;
  std::string packed_entries = {};
  std::string checksum = {};
  std::uint64_t end = 0;  ///< where the next one begins

  /// The first `size` bytes of those in ChangeBatch. Throws Error if there are fewer.
  std::string entries(std::size_t size) const;
};

std::string frame_bytes(const FrameHeader& header, const ChangeBatch& batch,
                        const SealSource* seal);

/// With a key, it must be encrypted. Throws Error if it is damaged.
Frame read_frame(const FileBytes& file, std::uint64_t offset, const SealSource* key);

/// Whether all frames of a file have their checksums, for which no key is needed.
bool has_intact_frames(const FileBytes& file);

}  // namespace kcluster
