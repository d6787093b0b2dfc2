#pragma once
#include <array>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>

#include "host/stream.h"
#include "pki/aead.h"

namespace kcluster {

/// A file that others may write to while it is used. Each byte reads as it did the first time, or
/// read() throws Error and hands over nothing. So whatever a check has read is what gets used.
/// It needs 2 MiB of memory for each GiB that is read.
class PinnedBytes : public FileBytes {
 public:
  /// `name` is for the error.
  PinnedBytes(std::unique_ptr<FileBytes> below, std::string name);

  std::uint64_t size() const override { return size_; }
  void read(std::uint64_t offset, std::span<char> into) const override;
  bool is_shareable() const override { return below_->is_shareable(); }

 private:
  static constexpr std::size_t kBlock = 4096, kBlocksInPage = 256;

  void compare_or_remember(std::uint64_t first_block, std::string_view blocks) const;

  std::unique_ptr<FileBytes> below_;
  std::string name_;
  std::uint64_t size_;
  BlockTagger tagger_;
  mutable std::mutex lock_;
  /// 0: that block has not been read.
  mutable std::unordered_map<std::uint64_t, std::array<std::uint64_t, kBlocksInPage>> tags_;
};

}  // namespace kcluster
