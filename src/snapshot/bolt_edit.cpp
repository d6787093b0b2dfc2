#include "snapshot/bolt_edit.h"

#include <fmt/format.h>

#include "base/error.h"

namespace kcluster {
namespace {

constexpr std::uint64_t kLargestSmall = 1 << 20;

Error not_sound() { return Error("the database changed after it was verified"); }

BoltEntry entry_of(const BoltPage& page, const BoltItem& item) {
  const auto value = page.value(item);
  return {page.key(item), value.head(value.size()), item.flags};
}

/// All items of a tree, as long as they are small.
class Gather {
 public:
  explicit Gather(BoltFile file) : file_(std::move(file)) {}

  void tree(std::uint64_t id, int depth = 0) {
    const auto page = BoltPage::read(file_, id);
    if (!page.fault().empty() || depth > 32) throw not_sound();
    if (page.is_leaf()) return leaf(page);
    for (const auto& item : page.items()) tree(item.child, depth + 1);
  }

  void leaf(const BoltPage& page) {
    for (const auto& item : page.items()) {
      size_ += std::uint64_t{item.key_size} + item.value_size;
      if (size_ > kLargestSmall)
        throw Error(fmt::format("etcd's own records in it have more than {} bytes", kLargestSmall),
                    "restore it with etcdutl, and please report this");
      entries.push_back(entry_of(page, item));
    }
  }

  std::vector<BoltEntry> entries;

 private:
  BoltFile file_;
  std::uint64_t size_ = 0;
};

BucketPlace place_in(const std::string& value) {
  auto place = bucket_place(BoltValue(value));
  if (!place) throw not_sound();
  return *place;
}

std::vector<BoltEntry> gather(const BoltFile& file, const BucketPlace& place) {
  Gather all(file);
  if (place.root)
    all.tree(place.root);
  else
    all.leaf(BoltPage::within(place.inline_page));
  return std::move(all.entries);
}

BoltPage sound_page(const BoltFile& file, std::uint64_t id) {
  auto page = BoltPage::read(file, id);
  if (!page.fault().empty()) throw not_sound();
  return page;
}

/// All leaves are equally deep, so only one of them is read.
std::vector<BoltChild> leaves_of(const BoltFile& file, std::uint64_t root) {
  std::vector<BoltChild> level{{"", root}};
  for (int depth = 0; !sound_page(file, level.front().page).is_leaf(); ++depth) {
    std::vector<BoltChild> below;
    for (const auto& each : level) {
      const auto branch = sound_page(file, each.page);
      if (branch.is_leaf() || branch.items().empty() || depth > 32) throw not_sound();
      for (const auto& item : branch.items()) below.push_back({branch.key(item), item.child});
    }
    level = std::move(below);
  }
  return level;
}

/// Removes the leaves from the one with `first` on, and returns the items of that one before it.
std::vector<BoltEntry> take_last_leaf(const BoltFile& file, std::vector<BoltChild>& leaves,
                                      const std::optional<std::string>& first) {
  std::vector<BoltEntry> entries;
  for (; entries.empty() && !leaves.empty(); leaves.pop_back()) {
    if (first && leaves.back().key >= *first) continue;
    const auto leaf = sound_page(file, leaves.back().page);
    for (const auto& item : leaf.items())
      if (!first || leaf.key(item) < *first) entries.push_back(entry_of(leaf, item));
  }
  return entries;
}

}  // namespace

BoltEditor::BoltEditor(NewFile& file, const BoltMeta& meta)
    : file_(file), meta_(meta), writer_(file, meta) {
  Gather buckets(view());
  buckets.tree(meta_.root);
  for (auto& each : buckets.entries) roots_[each.key] = std::move(each.value);
}

BoltFile BoltEditor::view() const {
  auto meta = meta_;
  meta.pages = writer_.pages();
  return {&file_, file_.size(), meta};
}

std::vector<BoltEntry> BoltEditor::items(const std::string& bucket) const {
  const auto found = roots_.find(bucket);
  if (found == roots_.end()) return {};
  const auto file = view();
  return gather(file, place_in(found->second));
}

void BoltEditor::replace(const std::string& bucket, std::span<const BoltEntry> entries) {
  const auto found = roots_.find(bucket);
  const auto sequence = found == roots_.end() ? 0 : place_in(found->second).sequence;
  roots_[bucket] = writer_.bucket(entries, sequence);
}

// The last leaf and all branches are written anew.
void BoltEditor::replace_tail(const std::string& bucket, const std::optional<std::string>& first,
                              const std::function<void(const Add& add)>& fill) {
  const auto found = roots_.find(bucket);
  const auto place = found == roots_.end() ? BucketPlace{} : place_in(found->second);
  const auto file = view();
  auto leaves = place.root ? leaves_of(file, place.root) : std::vector<BoltChild>();
  auto open = place.root ? take_last_leaf(file, leaves, first) : items(bucket);
  if (first) std::erase_if(open, [&](const BoltEntry& each) { return each.key >= *first; });
  const auto close_leaf = [&] {
    leaves.push_back({open.front().key, writer_.leaf(open)});
    open.clear();
  };
  fill([&](BoltEntry entry) {
    if (!open.empty() && entry.key <= open.back().key) throw not_sound();
    if (!open.empty() && leaf_bytes(open) + leaf_bytes({&entry, 1}) > writer_.page_size())
      close_leaf();
    open.push_back(std::move(entry));
  });
  if (leaves.empty()) return replace(bucket, open);
  close_leaf();
  roots_[bucket] = bucket_value(writer_.branches(std::move(leaves)), place.sequence);
}

void BoltEditor::commit() {
  std::vector<BoltEntry> buckets;
  for (const auto& [name, value] : roots_) buckets.push_back({name, value, BoltPage::bucket_flag});
  meta_.root = writer_.tree(buckets);
  meta_.pages = writer_.pages();
  meta_.freelist = BoltMeta::no_freelist;
  ++meta_.transaction;
  file_.sync();
  const auto page = static_cast<unsigned>(meta_.transaction % 2);
  file_.patch(std::uint64_t{page} * meta_.page_size, meta_page(meta_, page));
}

}  // namespace kcluster
