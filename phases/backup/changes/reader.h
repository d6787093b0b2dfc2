#pragma once
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "phases/backup/changes/frame.h"
#include "phases/backup/changes/moment.h"
#include "phases/backup/changes/store.h"

namespace kcluster {

/// How far the changes of a backup were read.
struct Reach {
  std::int64_t revision = 0;
  Time time = {};
  bool is_at_moment = false;  ///< else the changes end before it
  std::string fault = {};     ///< why they end before the last file does
  std::string history = {};   ///< as in FrameHeader
};

/// Where the entry of a change is.
struct EntryPlace {
  std::uint32_t frame = 0, offset = 0, size = 0;
};

/// Reads and verifies the changes of one backup. Its arguments must outlive it.
class ChangeReader {
 public:
  using Take = std::function<void(const KeyChange& change, const EntryPlace& place)>;

  /// `key` is null if the backup is not encrypted.
  ChangeReader(const ChangeStore& store, StoredBackup backup, const SealSource* key)
      : store_(store), backup_(std::move(backup)), key_(key) {}

  /// Passes on each change after the backup's revision and up to the moment, once and in order. It
  /// stops only between two revisions. With `revision` 0, the backup is taken to end where its
  /// first file begins. Damage is no Error, but a store that does not respond is.
  Reach read(std::int64_t revision, const PointInTime& moment, const Take& take);

  /// Passes on the entry at each of these places, which read() has named in this order. Throws
  /// Error if a file has changed since.
  void read_entries(std::span<const EntryPlace> places,
                    const std::function<void(std::string entry)>& take) const;

 private:
  struct FramePlace {
    std::size_t file;
    std::uint64_t offset;
    std::string checksum;
  };

  Frame read_again(std::uint32_t frame) const;
  void read_files(const PointInTime& moment, const Take& take, Reach& reach);
  void read_file(std::size_t file, const PointInTime& moment, const Take& take, Reach& reach);
  void read_changes(const Frame& frame, const PointInTime& moment, const Take& take,
                    Reach& reach) const;

  const ChangeStore& store_;
  StoredBackup backup_;
  const SealSource* key_;
  std::vector<std::unique_ptr<FileBytes>> files_;
  std::vector<FramePlace> frames_;
};

}  // namespace kcluster
