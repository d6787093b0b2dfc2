#include "snapshot/key_store.h"

#include <algorithm>

#include "snapshot/message_fields.h"
#include "snapshot/revision.h"

namespace kcluster {
namespace {

class ItemVisitor : public BoltVisitor {
 public:
  using Take = std::function<void(std::string_view, const BoltValue&)>;
  explicit ItemVisitor(const Take& take) : take_(take) {}

  void bucket(std::string_view) override {}
  void item(std::string_view, std::string_view key, const BoltValue& value) override {
    take_(key, value);
  }

 private:
  const Take& take_;
};

}  // namespace

void for_each_item(const BoltFile& database, std::string_view bucket,
                   const std::function<void(std::string_view key, const BoltValue& value)>& take) {
  ItemVisitor visitor(take);
  walk_bucket(database, bucket, visitor);
}

KeyStore::KeyStore(const BoltFile& database, std::int64_t revision)
    : database_(database), revision_(revision) {
  for_each_item(database, "key", [this](std::string_view entry, const BoltValue& value) {
    const auto bytes = value.head(value.size());
    const MessageFields stored(bytes);
    const std::string name(stored.bytes(kv_key));
    if (name.empty()) return;  // With such an entry a restore has raised the revision.
    if (parse_revision(entry).value_or(Revision{}).tombstone)
      keys_.erase(name);
    else
      keys_[name] = {stored.number(kv_created), stored.number(kv_modified),
                     stored.number(kv_version), stored.number(kv_lease), std::string(entry)};
  });
}

std::vector<std::string> KeyStore::keys_in(std::string_view key, std::string_view end) const {
  const bool is_open = end == std::string_view("\0", 1);
  std::vector<std::string> names;
  for (auto each = keys_.lower_bound(key); each != keys_.end(); ++each) {
    if (end.empty() ? each->first != key : !is_open && each->first >= end) break;
    names.push_back(each->first);
  }
  return names;
}

std::string KeyStore::value_of(const Key& key) const {
  std::string stored;
  if (const auto own = std::ranges::find(added_, key.entry, &BoltEntry::key); own != added_.end())
    stored = own->value;
  else
    for_each_item(database_, "key", [&](std::string_view entry, const BoltValue& value) {
      if (entry == key.entry) stored = value.head(value.size());
    });
  return std::string(MessageFields(stored).bytes(kv_value));
}

void KeyStore::put(std::string_view key, std::string_view value, std::int64_t lease) {
  const auto next = revision_ + 1;
  auto& state = keys_.try_emplace(std::string(key), Key{next}).first->second;
  state = {state.create_revision, next, state.version + 1, lease,
           revision_bytes(next, changes_in_transaction_++)};
  MessageWriter stored;
  stored.bytes(kv_key, key).number(kv_created, state.create_revision);
  stored.number(kv_modified, next).number(kv_version, state.version);
  if (!value.empty()) stored.bytes(kv_value, value);
  if (lease != 0) stored.number(kv_lease, lease);
  added_.push_back({state.entry, stored.text(), 0});
}

void KeyStore::remove(const std::string& key) {
  added_.push_back({revision_bytes(revision_ + 1, changes_in_transaction_++) + "t",
                    MessageWriter().bytes(kv_key, key).text(), 0});
  keys_.erase(key);
}

void KeyStore::end_transaction() {
  if (changes_in_transaction_ > 0) ++revision_;
  changes_in_transaction_ = 0;
}

}  // namespace kcluster
