#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "etcd/etcd.h"
#include "host/clock.h"

/// etcd's writes since a backup. docs/formats.md has how they are stored.
namespace kcluster {

/// One write of one key, without its value.
struct KeyChange {
  std::string key;
  std::int64_t revision = 0;
  std::int64_t previous_revision = 0;  ///< of the key's write before this one; 0: it is new
  Time time = {};                      ///< the write was no later, and at most seconds earlier
  bool is_deletion = false;
  /// The object was whole before this write, and is gone or terminating after it.
  bool begins_deletion = false;
  bool was_owned = false;  ///< with `begins_deletion`: the object had an owner
  std::uint32_t size = 0;  ///< bytes of its entry in the bucket `key`
};

/// Changes, and their entries one after the other.
struct ChangeBatch {
  std::vector<KeyChange> changes;
  std::string entries;
};

/// Turns etcd's events into changes. It leaves out Kubernetes' events and the renewals of leases.
/// etcd records no times, so those come from the control plane's renewals, every 2 to 10 s.
class ChangeRecorder {
 public:
  enum class Entries { kept, dropped };

  /// All events are from before `now`.
  explicit ChangeRecorder(Time now, Entries entries = Entries::kept)
      : now_(now), entries_(entries) {}

  void add(const EtcdEvent& event);
  std::size_t bytes() const { return batch_.entries.size(); }
  /// Hands over what has been added since the last call.
  ChangeBatch take();
  /// Of the first renewal; `now` if there was none.
  Time first_time() const { return first_time_.value_or(now_); }

 private:
  void note_renewal(std::string_view lease);

  Time now_, last_time_ = {};
  Entries entries_;
  std::optional<Time> first_time_;
  ChangeBatch batch_;
  std::size_t timed_ = 0;  ///< so many of the batch's changes have their time
};

/// A key as the API server makes it.
struct StoredKey {
  /// The plural, with its group if the key has one: "pods", "orders.example.com". "": no object.
  std::string type;
  std::string space = {}, name = {};

  static StoredKey parse(std::string_view key);
  auto operator<=>(const StoredKey&) const = default;
};

}  // namespace kcluster
