#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/json.h"
#include "host/clock.h"
#include "kube/client.h"

/// The volumes of local-path, and whose choice their reclaim policy is. While deleted volumes are
/// kept, the StorageClass has the policy Retain. To remove one, kcluster sets its policy to Delete,
/// and the provisioner does the rest.
namespace kcluster {

/// On a volume. "true": its policy follows `keepDeletedVolumes`. With any other value, kcluster
/// never changes the volume.
inline constexpr const char* kExpiresAnnotation = "kcluster.dev/expires";
inline constexpr const char* kVolumesPath = "/api/v1/persistentvolumes";
inline constexpr const char* kRetain = "Retain";
inline constexpr const char* kDelete = "Delete";

/// The StorageClass local-path.
struct LocalPathClass {
  std::string keep = {};  ///< as in local_path::keep_annotation; "": kcluster has not set it
  bool retains = false;
  Time created = {};

  /// nullopt: kcluster removes no volume.
  std::optional<Seconds> keep_time() const;
};

/// nullopt: the cluster has no such class, or another provisioner serves it.
std::optional<LocalPathClass> read_local_path_class(const Client& api);

/// Any PersistentVolume.
struct LocalVolume {
  std::string name, claim;  ///< the claim as "NAMESPACE/NAME"
  std::string node, path;   ///< of its data; "": it is not on a node's disk, or does not say where
  bool retains = false, is_bound = false, is_marked = false;
  /// local-path has made it, and its policy is not the choice of a user.
  bool follows_key = false;
  std::optional<Time> released = {};  ///< when it lost its claim; nullopt: it has or awaits one

  bool is_kept() const { return follows_key && retains && released; }
  bool is_being_removed() const { return follows_key && !retains && released; }
};

LocalVolume local_volume(const Json& volume, const LocalPathClass& storage_class);
std::vector<LocalVolume> read_local_volumes(const Client& api, const LocalPathClass& storage_class);

/// Changes a PersistentVolume so that it follows the key, with that policy.
void set_reclaim_policy(Json& volume, const std::string& policy);

/// The commands with which a user keeps a deleted volume for good, or removes it at once.
std::string command_to_keep(const std::string& volume);
std::string command_to_remove(const std::string& volume);

}  // namespace kcluster
