#pragma once
#include <functional>

#include "etcd/memory_etcd.h"

namespace kcluster {

/// An etcd that starts without its data once something is so: with the same IDs, as one that the
/// same manifest makes anew, but empty.
class ForgetfulEtcd : public MemoryEtcd {
 public:
  ForgetfulEtcd(EtcdCluster full, std::function<bool()> empty)
      : MemoryEtcd(std::move(full)), empty_(std::move(empty)) {}

  EtcdStatus status(const std::string& endpoint) const override {
    auto status = MemoryEtcd::status(endpoint);
    if (empty_()) status.revision = 12;
    return status;
  }
  std::int64_t count(const std::string& prefix) const override {
    return empty_() ? 0 : MemoryEtcd::count(prefix);
  }

 private:
  std::function<bool()> empty_;
};

/// A cluster that has been used for a while.
inline EtcdCluster used_cluster() {
  EtcdCluster cluster;
  cluster.revision = 5000;
  for (int i = 0; i < 400; ++i)
    cluster.keys.insert("/registry/configmaps/default/" + std::to_string(i));
  for (int i = 0; i < 900; ++i) cluster.keys.insert("/registry/events/" + std::to_string(i));
  return cluster;
}

}  // namespace kcluster
