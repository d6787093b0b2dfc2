#pragma once
#include "etcd/etcd.h"

namespace kcluster {

/// Etcd::hash_kv, which also works for a member that was compacted up to its newest revision and
/// has had no write since. Asked for that revision by number, etcd answers with the hash that it
/// computed before the compaction.
EtcdHash hash_at(const Etcd& etcd, const std::string& endpoint, std::int64_t revision);

}  // namespace kcluster
