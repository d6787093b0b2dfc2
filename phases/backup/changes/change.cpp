#include "phases/backup/changes/change.h"

#include <algorithm>
#include <map>

#include "base/text.h"
#include "base/unix_time.h"
#include "snapshot/key_store.h"
#include "snapshot/message_fields.h"
#include "snapshot/stored_object.h"

namespace kcluster {
namespace {

/// A kubelet's lease is not among them, because a worker's clock must not matter.
bool is_control_plane_lease(const StoredKey& key) {
  return key.type == "leases" && key.space == "kube-system" &&
         (key.name == "kube-controller-manager" || key.name == "kube-scheduler" ||
          key.name.starts_with("apiserver-"));
}

bool is_left_out(const StoredKey& key, const EtcdEvent& event, const MessageFields& stored) {
  if (key.type == "events" || key.type == "masterleases") return true;
  if (stored.bytes(kv_key) == "compact_rev_key" || stored.number(kv_lease) != 0) return true;
  return key.type == "leases" && !event.is_deletion && stored.number(kv_version) > 1;
}

}  // namespace

StoredKey StoredKey::parse(std::string_view key) {
  static const std::map<std::string, std::string> old_names{
      {"minions", "nodes"},
      {"ingress", "ingresses"},
      {"controllers", "replicationcontrollers"},
      {"specs.services", "services"},
      {"endpoints.services", "endpoints"}};
  const auto parts = split(key, '/');  // "", the prefix, and the rest
  if (parts.size() < 4) return {};
  const bool has_group = parts[2].find('.') != std::string::npos || parts[2] == "services";
  StoredKey parsed{has_group ? parts[3] + "." + parts[2] : parts[2], "", parts.back()};
  if (const auto old = old_names.find(parsed.type); old != old_names.end())
    parsed.type = old->second;
  if (parts.size() == (has_group ? 6U : 5U)) parsed.space = parts[parts.size() - 2];
  return parsed;
}

void ChangeRecorder::note_renewal(std::string_view lease) {
  const auto seconds = stored_renewal_time(lease);
  const auto time = std::min(unix_time(seconds + 1), now_);
  if (seconds == 0 || time < last_time_) return;
  last_time_ = time;
  first_time_ = first_time_.value_or(time);
  for (; timed_ < batch_.changes.size(); ++timed_) batch_.changes[timed_].time = time;
}

void ChangeRecorder::add(const EtcdEvent& event) {
  const MessageFields stored(event.stored);
  const auto key = StoredKey::parse(stored.bytes(kv_key));
  if (is_control_plane_lease(key)) note_renewal(stored.bytes(kv_value));
  if (is_left_out(key, event, stored)) return;
  const MessageFields previous(event.previous);
  KeyChange change{std::string(stored.bytes(kv_key)), event.revision, previous.number(kv_modified),
                   now_, event.is_deletion};
  if (event.is_deletion || stored_marks(stored.bytes(kv_value)).is_terminating) {
    const auto before = stored_marks(previous.bytes(kv_value));
    change.begins_deletion = !before.is_terminating;
    change.was_owned = before.has_owner;
  }
  change.size = static_cast<std::uint32_t>(event.stored.size());
  batch_.changes.push_back(std::move(change));
  if (entries_ == Entries::kept) batch_.entries += event.stored;
}

ChangeBatch ChangeRecorder::take() {
  timed_ = 0;
  return std::exchange(batch_, {});
}

}  // namespace kcluster
