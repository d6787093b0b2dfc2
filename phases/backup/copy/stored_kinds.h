#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "kube/client.h"

namespace kcluster {

/// A kind of objects that an API server keeps in etcd.
struct StoredKind {
  Resource resource;
  /// As kubectl takes them, in lower case and without a group.
  std::vector<std::string> names, short_names = {}, categories = {};
  bool is_custom = false, is_converted_by_webhook = false;

  std::string group() const;  ///< "": the core group
  /// "deployments.apps"
  std::string title() const;
};

/// Each once; a custom one in the version in which it is stored, unless it was never served.
std::vector<StoredKind> stored_kinds(const Client& api);

/// Each with its apiVersion and kind. `space` is empty for all namespaces, and does not apply to a
/// kind without namespaces. `labels` is a label selector. Throws Error.
void for_each_object(const StoredKind& kind, const std::string& space, const Client& api,
                     const std::function<void(Json object)>& take, const std::string& labels = "");

/// Why a kind could not be read.
struct ReadFailure {
  enum class Cause {
    data,     ///< the real cluster could not read it either
    copy,     ///< it needs what a copy lacks, such as a webhook or a KMS
    timeout,  ///< the copy was too slow
  };
  Cause cause;
  std::string message;  ///< masked
};
/// Calls for_each_object(); nullopt: all were read. Throws CopyStopped.
std::optional<ReadFailure> try_each_object(const StoredKind& kind, const std::string& space,
                                           const Client& api,
                                           const std::function<void(Json object)>& take,
                                           const std::string& labels = "");

struct ObjectsRead {
  std::uint64_t objects = 0, kinds = 0;
  /// As sentences: what cannot be read, and what only a copy cannot.
  std::vector<std::string> unreadable, not_checked;
  std::vector<std::string> timed_out;  ///< those of `not_checked` for which the copy was too slow
};
/// Throws Error if the kinds cannot be listed, or the copy stops.
ObjectsRead read_every_object(const Client& api);

}  // namespace kcluster
