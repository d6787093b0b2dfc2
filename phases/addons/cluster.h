#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "kube/client.h"
#include "kube/discovery.h"
#include "machines/transport/remote.h"

namespace kcluster {

/// The cluster as add-ons see it: objects of any kind, many at a time, through one control plane.
/// It remembers which kinds the cluster serves, so each step of a run takes a new one.
class AddonCluster {
 public:
  AddonCluster(Remote& leader, const Clock& clock, Millis patience)
      : leader_(leader), api_(leader.api(), {&clock, patience}), kinds_(api_) {}

  Client& api() { return api_; }
  Remote& leader() { return leader_; }

  /// In the object's own API version; nullopt if the cluster does not serve that.
  std::optional<std::string> path_of(const Json& object);
  /// In whichever version the cluster serves; nullopt if it does not have the kind.
  std::optional<std::string> locate(const Json& object);

  /// With the namespace that the cluster will give it: "default" if it names none, and none at all
  /// if its kind has none.
  Json placed(Json object);
  /// The same for two objects exactly if they are one in the cluster.
  std::string key_of(const Json& object);

  /// As they are in the cluster; null for one that is absent.
  std::vector<Json> read_all(const std::vector<Json>& objects);
  Json read(const Json& object) { return read_all(std::vector<Json>(1, object)).front(); }
  /// The object in a response to a GET, which is repeated with patience if it has failed.
  Json object_in(const Response& response, const std::string& path);

  /// Only the metadata of a collection's objects.
  std::vector<Json> list_metadata(const std::string& path);

 private:
  /// By their paths: the objects of those collections of which many are wanted. Some may be
  /// missing.
  std::map<std::string, Json> list_collections_of(const std::vector<std::string>& paths);

  Remote& leader_;
  Client api_;
  ServedKinds kinds_;
};

/// Whether a CustomResourceDefinition is likely to define its kind, rather than Kubernetes itself.
bool is_custom_resource(const Json& object);

}  // namespace kcluster
