#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "snapshot/bolt_write.h"
#include "snapshot/contents.h"

namespace kcluster {

/// Of mvccpb.KeyValue, which the values of the bucket `key` are.
enum KeyValueField : unsigned {
  kv_key = 1,
  kv_created,
  kv_modified,
  kv_version,
  kv_value,
  kv_lease
};

/// The living keys of a sound database, with changes on top of them that stay in memory. It holds
/// the database's keys, but not their values.
class KeyStore {
 public:
  struct Key {
    std::int64_t create_revision = 0, mod_revision = 0, version = 0, lease = 0;
    std::string entry = {};  ///< its key in the bucket `key`
  };
  using Keys = std::map<std::string, Key, std::less<>>;

  /// `database` must outlive it.
  KeyStore(const BoltFile& database, std::int64_t revision);

  const Keys& keys() const { return keys_; }
  /// As etcd reads a range: without an end it is one key, and with "\0" all from that key on.
  std::vector<std::string> keys_in(std::string_view key, std::string_view end) const;
  /// Goes through the database, unless the key was changed here.
  std::string value_of(const Key& key) const;

  void put(std::string_view key, std::string_view value, std::int64_t lease);
  void remove(const std::string& key);
  /// The changes since the last call share one revision.
  void end_transaction();

  std::int64_t revision() const { return revision_; }
  /// What the changes add to the bucket `key`, in its order.
  const std::vector<BoltEntry>& added() const { return added_; }

 private:
  const BoltFile& database_;
  Keys keys_;
  std::int64_t revision_, changes_in_transaction_ = 0;
  std::vector<BoltEntry> added_;
};

/// Calls `take` for each item of one bucket of a sound database.
void for_each_item(const BoltFile& database, std::string_view bucket,
                   const std::function<void(std::string_view key, const BoltValue& value)>& take);

}  // namespace kcluster
