#include "snapshot/replay.h"

#include <algorithm>
#include <compare>
#include <set>

#include "base/attempt.h"
#include "snapshot/bolt_edit.h"
#include "snapshot/bytes.h"
#include "snapshot/key_store.h"
#include "snapshot/message_fields.h"

namespace kcluster {
namespace {

// The numbers of fields and values in etcd's rpc.proto and raft_internal.proto.
namespace in_request {
constexpr unsigned v2 = 2, put = 4, delete_range = 5, txn = 6, compaction = 7, lease_grant = 8,
                   lease_revoke = 9, alarm = 10;
}
namespace in_operation {
constexpr unsigned range = 1, put = 2, delete_range = 3, txn = 4;
}
namespace in_put {
constexpr unsigned key = 1, value = 2, lease = 3, ignore_value = 5, ignore_lease = 6;
}
namespace in_txn {
constexpr unsigned compare = 1, success = 2, failure = 3;
}
namespace in_compare {
constexpr unsigned result = 1, target = 2, key = 3, version = 4, create_revision = 5,
                   mod_revision = 6, value = 7, lease = 8, range_end = 64;
}
enum class Relation { equal, greater, less, not_equal };
enum class Target { version, create_revision, mod_revision, value, lease };
constexpr std::int64_t kActivateAlarm = 1, kDeactivateAlarm = 2, kNoSpaceAlarm = 1;

std::string lease_key(std::int64_t id) {
  std::string key;
  add_be64(key, static_cast<std::uint64_t>(id));
  return key;
}

bool is_in_relation(std::strong_ordering order, Relation relation) {
  if (relation == Relation::equal) return std::is_eq(order);
  if (relation == Relation::not_equal) return std::is_neq(order);
  return relation == Relation::greater ? std::is_gt(order) : std::is_lt(order);
}

/// Older patches of etcd overlook a put in a nested transaction, which Kubernetes never sends.
bool has_put(const MessageFields& txn) {
  for (const auto branch : {in_txn::success, in_txn::failure})
    for (const auto bytes : txn.repeated(branch))
      if (const MessageFields operation(bytes);
          operation.has_bytes(in_operation::put) || has_put(operation.message(in_operation::txn)))
        return true;
  return false;
}

/// etcd's state machine. A request that etcd would answer with an error changes nothing.
class StateMachine {
 public:
  StateMachine(const BoltFile& database, const SnapshotContents& contents, std::int64_t revision)
      : store_(database, revision), compacted_(contents.compacted) {
    for_each_item(database, "lease", [this](std::string_view key, const BoltValue& value) {
      leases_[std::string(key)] = value.head(value.size());
    });
    for (const auto& alarm : contents.alarms) alarms_.emplace(alarm.kind, alarm.member);
  }

  void apply(const MessageFields& request) {
    // etcd 3.5 also logs requests of its old API, whose fields mean something else.
    if (!request.is_valid() || request.has_bytes(in_request::v2)) return;
    if (request.has_bytes(in_request::alarm)) set_alarm(request.message(in_request::alarm));
    if (has_alarm("CORRUPT")) return;
    if (request.has_bytes(in_request::put) && !has_alarm("NOSPACE"))
      if (const auto wanted = request.message(in_request::put); can_put(wanted)) put(wanted);
    if (request.has_bytes(in_request::delete_range))
      delete_range(request.message(in_request::delete_range));
    if (request.has_bytes(in_request::txn)) transact(request.message(in_request::txn));
    if (request.has_bytes(in_request::lease_grant)) grant(request.message(in_request::lease_grant));
    if (request.has_bytes(in_request::lease_revoke))
      revoke(request.message(in_request::lease_revoke).number(1));
    if (const auto to = request.message(in_request::compaction).number(1); to <= store_.revision())
      compacted_ = std::max(compacted_, to);
    store_.end_transaction();
  }

  void report(Replay& replay) const {
    replay.writes = store_.revision() - replay.revision;
    replay.revision = store_.revision();
    replay.keys = store_.added();
    for (const auto& [key, value] : leases_) replay.leases.push_back({key, value, 0});
  }

 private:
  bool has_alarm(const std::string& kind) const {
    return std::ranges::any_of(alarms_, [&](const auto& alarm) { return alarm.first == kind; });
  }

  /// AlarmRequest{1 action, 2 member, 3 alarm}
  void set_alarm(const MessageFields& request) {
    const Alarm alarm{request.number(3) == kNoSpaceAlarm ? "NOSPACE" : "CORRUPT",
                      request.number(2)};
    if (request.number(1) == kActivateAlarm && request.number(3) != 0) alarms_.insert(alarm);
    if (request.number(1) == kDeactivateAlarm) alarms_.erase(alarm);
  }

  bool can_put(const MessageFields& request) const {
    const auto lease = request.number(in_put::lease);
    const bool needs_key =
        request.number(in_put::ignore_value) != 0 || request.number(in_put::ignore_lease) != 0;
    return (lease == 0 || leases_.contains(lease_key(lease))) &&
           (!needs_key || store_.keys().contains(request.bytes(in_put::key)));
  }

  void put(const MessageFields& request) {
    const auto key = request.bytes(in_put::key);
    std::string value(request.bytes(in_put::value));
    auto lease = request.number(in_put::lease);
    if (const auto old = store_.keys().find(key); old != store_.keys().end()) {
      if (request.number(in_put::ignore_value) != 0) value = store_.value_of(old->second);
      if (request.number(in_put::ignore_lease) != 0) lease = old->second.lease;
    }
    store_.put(key, value, lease);
  }

  /// DeleteRangeRequest{1 key, 2 range_end}
  void delete_range(const MessageFields& request) {
    for (const auto& key : store_.keys_in(request.bytes(1), request.bytes(2))) store_.remove(key);
  }

  bool holds_for(const KeyStore::Key& key, const MessageFields& compare) const {
    const auto relation = static_cast<Relation>(compare.number(in_compare::result));
    const auto holds = [&](std::int64_t present, unsigned field) {
      return is_in_relation(present <=> compare.number(field), relation);
    };
    switch (static_cast<Target>(compare.number(in_compare::target))) {
      case Target::version:
        return holds(key.version, in_compare::version);
      case Target::create_revision:
        return holds(key.create_revision, in_compare::create_revision);
      case Target::mod_revision:
        return holds(key.mod_revision, in_compare::mod_revision);
      case Target::lease:
        return holds(key.lease, in_compare::lease);
      case Target::value:
        break;
    }
    return key.version > 0 &&
           is_in_relation(store_.value_of(key).compare(compare.bytes(in_compare::value)) <=> 0,
                          relation);
  }

  bool holds(std::string_view bytes) const {
    const MessageFields compare(bytes);
    const auto names =
        store_.keys_in(compare.bytes(in_compare::key), compare.bytes(in_compare::range_end));
    if (names.empty()) return holds_for({}, compare);
    return std::ranges::all_of(
        names, [&](const auto& name) { return holds_for(store_.keys().at(name), compare); });
  }

  /// All comparisons, also the nested ones, see the keys as they were before the transaction.
  void choose_operations(const MessageFields& txn, std::vector<MessageFields>& chosen) const {
    const bool succeeds = std::ranges::all_of(txn.repeated(in_txn::compare),
                                              [this](auto compare) { return holds(compare); });
    for (const auto bytes : txn.repeated(succeeds ? in_txn::success : in_txn::failure)) {
      const MessageFields operation(bytes);
      if (operation.has_bytes(in_operation::txn))
        choose_operations(operation.message(in_operation::txn), chosen);
      else
        chosen.push_back(operation);
    }
  }

  bool can_run(const MessageFields& operation) const {
    if (operation.has_bytes(in_operation::put))
      return can_put(operation.message(in_operation::put));
    const auto read_at = operation.message(in_operation::range).number(4);
    return read_at == 0 || (read_at >= compacted_ && read_at <= store_.revision());
  }

  void transact(const MessageFields& txn) {
    if (has_alarm("NOSPACE") && has_put(txn)) return;
    std::vector<MessageFields> operations;
    choose_operations(txn, operations);
    if (!std::ranges::all_of(operations, [this](const auto& each) { return can_run(each); }))
      return;
    for (const auto& operation : operations) {
      if (operation.has_bytes(in_operation::put)) put(operation.message(in_operation::put));
      if (operation.has_bytes(in_operation::delete_range))
        delete_range(operation.message(in_operation::delete_range));
    }
  }

  /// LeaseGrantRequest{1 TTL, 2 ID} becomes leasepb.Lease{1 ID, 2 TTL}.
  void grant(const MessageFields& request) {
    constexpr std::int64_t kLongestTtl = 9'000'000'000;  // seconds
    const auto ttl = request.number(1), id = request.number(2);
    if (id == 0 || ttl > kLongestTtl || has_alarm("NOSPACE")) return;
    leases_.try_emplace(lease_key(id), MessageWriter().number(1, id).number(2, ttl).text());
  }

  void revoke(std::int64_t id) {
    if (leases_.erase(lease_key(id)) == 0) return;
    std::vector<std::string> attached;
    for (const auto& [name, key] : store_.keys())
      if (key.lease == id) attached.push_back(name);
    for (const auto& name : attached) store_.remove(name);
  }

  using Alarm = std::pair<std::string, std::uint64_t>;  ///< its kind and its member

  KeyStore store_;
  std::int64_t compacted_;
  std::map<std::string, std::string> leases_;  ///< as in their bucket
  std::set<Alarm> alarms_;
};

BoltFile open_sound(const FileBytes& bytes, std::uint64_t size) {
  Damages none;
  return required(open_bolt(bytes, size, none), "the database changed after it was verified");
}

}  // namespace

Replay replay_log(const FileBytes& database, const SnapshotReport& seen, const LogTail& log) {
  const auto& contents = seen.contents;
  Replay replay{std::max<std::int64_t>({contents.revision, contents.compacted, 1}), 0, log.fault};
  if (log.requests.empty()) return replay;
  if (contents.auth) {
    replay.fault =
        "etcd's own authentication is on, and kcluster cannot tell which writes it allows";
    return replay;
  }
  const auto file = open_sound(database, seen.size);
  StateMachine etcd(file, contents, replay.revision);
  for (const auto& request : log.requests) etcd.apply(MessageFields(request));
  etcd.report(replay);
  return replay;
}

void write_replay(const Replay& replay, NewFile& copy) {
  if (replay.keys.empty()) return;
  BoltEditor editor(copy, open_sound(copy, copy.size()).meta);
  editor.replace_tail("key", std::nullopt,
                      [&](const auto& add) { std::ranges::for_each(replay.keys, add); });
  editor.replace("lease", replay.leases);
  editor.commit();
}

}  // namespace kcluster
