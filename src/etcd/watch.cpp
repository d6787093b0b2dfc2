#include "etcd/watch.h"

#include "base/error.h"
#include "channel/stream.h"
#include "etcd/calls.h"
#include "etcd/decode.h"
#include "etcd/refusal_text.h"

namespace kcluster {
namespace {

/// A member serves past events in batches, ten times a second, and reads all later ones for each.
constexpr std::chrono::seconds kBetweenBatches{30};

etcdserverpb::WatchRequest watch_of_all_keys(std::int64_t from) {
  etcdserverpb::WatchRequest asked;
  auto& create = *asked.mutable_create_request();
  create.set_key(std::string(1, '\0'));
  create.set_range_end(std::string(1, '\0'));
  create.set_start_revision(from);
  create.set_prev_kv(true);
  create.set_fragment(true);
  return asked;
}

}  // namespace

/// Every revision has an event. Older versions of etcd drop the deletions of the very revision that
/// they are compacted to, so one that is missing counts as compacted.
std::int64_t watch_history(const EtcdPeer& peer, std::int64_t from, std::int64_t to,
                           const Etcd::TakeEvent& take) {
  Stream<etcdserverpb::WatchResponse> stream(peer.line(), etcd_calls::watch,
                                             watch_of_all_keys(from), kBetweenBatches);
  auto last = from - 1;
  for (etcdserverpb::WatchResponse batch; stream.next(batch);) {
    if (batch.compact_revision() > 0) return batch.compact_revision();
    if (batch.canceled())
      throw Error("etcd at " + peer.url() +
                  " refused to list its changes: " + tame(batch.cancel_reason()));
    for (const auto& event : batch.events()) {
      etcdserverpb::KeyValue written;
      if (!written.ParseFromString(event.kv()) || written.mod_revision() < std::max(last, from))
        throw decode::foreign(peer.url(), "an event is invalid or out of order");
      if (written.mod_revision() > last + 1 && last < to) return last + 1;
      last = written.mod_revision();
      if (last > to) return 0;
      take({event.type() == etcdserverpb::WatchEvent::DELETE, last, event.kv(), event.prev_kv()});
    }
    if (last == to && !batch.fragment()) return 0;
  }
  peer.check(stream.finish(), "list the changes");
  throw Silence("etcd at " + peer.url() + " has ended the list of its changes early");
}

}  // namespace kcluster
