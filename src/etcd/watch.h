#pragma once
#include "etcd/etcd.h"
#include "etcd/peer.h"

namespace kcluster {

/// Etcd::watch() at one member.
std::int64_t watch_history(const EtcdPeer& peer, std::int64_t from, std::int64_t to,
                           const Etcd::TakeEvent& take);

}  // namespace kcluster
