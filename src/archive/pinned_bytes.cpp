#include "archive/pinned_bytes.h"

#include <algorithm>

#include "base/error.h"

namespace kcluster {

PinnedBytes::PinnedBytes(std::unique_ptr<FileBytes> below, std::string name)
    : below_(std::move(below)), name_(std::move(name)), size_(below_->size()) {}

void PinnedBytes::read(std::uint64_t offset, std::span<char> into) const {
  if (offset > size_ || into.size() > size_ - offset) throw Error(name_ + " is truncated");
  if (into.empty()) return;
  const auto begin = offset / kBlock * kBlock;
  const auto end = std::min(size_, (offset + into.size() + kBlock - 1) / kBlock * kBlock);
  // A std::string would first fill it with zeros.
  const std::unique_ptr<char[]> blocks(new char[end - begin]);
  below_->read(begin, {blocks.get(), end - begin});
  compare_or_remember(begin / kBlock, {blocks.get(), end - begin});
  std::copy_n(blocks.get() + (offset - begin), into.size(), into.data());
}

void PinnedBytes::compare_or_remember(std::uint64_t first_block, std::string_view blocks) const {
  const auto tags = tagger_.tags(blocks, kBlock, first_block);
  const std::lock_guard held(lock_);
  for (auto block = first_block; const auto tag : tags) {
    auto& known = tags_[block / kBlocksInPage].at(block % kBlocksInPage);
    ++block;
    if (known == 0) known = tag | 1U;
    if (known != (tag | 1U))
      throw Error(name_ + " has changed since it was checked",
                  "find out who writes to it, and run the same command again");
  }
}

}  // namespace kcluster
