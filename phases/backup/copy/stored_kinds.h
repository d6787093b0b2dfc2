#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "kube/client.h"

namespace kcluster {

/// A kind of objects that an API server keeps in etcd.
struct StoredKind {
  Resource resource;
  std::vector<std::string> names;  ///< as kubectl takes them, in lower case
  bool is_converted_by_webhook = false;

  /// "deployments.apps"
  std::string title() const;
};

/// Each once; a custom one in the version in which it is stored.
std::vector<StoredKind> stored_kinds(const Client& api);

/// Each with its apiVersion and kind. `space` is empty for all namespaces. Throws Error.
void for_each_object(const StoredKind& kind, const std::string& space, const Client& api,
                     const std::function<void(Json object)>& take);

struct ObjectsRead {
  std::uint64_t objects = 0, kinds = 0;
  /// As sentences: what cannot be read, and what only a copy cannot.
  std::vector<std::string> unreadable, not_checked;
};
ObjectsRead read_every_object(const Client& api);

}  // namespace kcluster
