#include "etcd/hash.h"

namespace kcluster {

EtcdHash hash_at(const Etcd& etcd, const std::string& endpoint, std::int64_t revision) {
  const auto is_newest = [&] { return etcd.status(endpoint).revision == revision; };
  if (is_newest())
    if (const auto newest = etcd.hash_kv(endpoint, 0); is_newest()) return newest;
  return etcd.hash_kv(endpoint, revision);
}

}  // namespace kcluster
