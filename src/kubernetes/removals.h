#pragma once
#include <span>
#include <string>
#include <string_view>

/// What Kubernetes releases took away: facts, a row each. A minor is the first without it.
namespace kcluster {

/// An API version that is no longer served (APILifecycleRemoved of k8s.io/api).
struct RemovedApi {
  std::string_view group, version, resource;  ///< "storage.k8s.io", "v1alpha1", plural
  unsigned minor = 0;
};

/// A command line flag that a component no longer starts with. etcd's rows have etcd's own minor.
struct RemovedFlag {
  std::string_view component, flag;  ///< "kubelet", without dashes
  unsigned minor = 0;

  std::string release() const;  ///< "v1.37", "etcd 3.7"
  std::string remedy() const;
};

/// An admission plugin or API version that the API server no longer knows: naming it is fatal.
struct RemovedListEntry {
  std::string_view name;  ///< "SecurityContextDeny", "resource.k8s.io/v1alpha2"
  unsigned minor = 0;
};

/// A type of volume that the API still accepts, but no kubelet mounts.
struct RemovedVolumeType {
  std::string_view field;  ///< in a pod's volume, or in a PersistentVolume's spec
  unsigned minor = 0;
  std::string_view remedy;
};

/// A feature gate that no component knows any longer: naming it is fatal.
struct RemovedGate {
  std::string_view name;
  unsigned minor = 0;
};

/// A feature gate that has one value only: naming another is fatal.
struct LockedGate {
  std::string_view name;
  unsigned minor = 0;
  bool value = true;
};

/// The patch of the minor before that every member must run before one goes to etcd 3.`minor`.
struct EtcdFloor {
  unsigned minor = 0, patch = 0;
  bool rolling_only = false;  ///< a single member need not
};

/// What a release asks administrators to know before they upgrade to it.
struct UpgradeNote {
  unsigned minor = 0;
  std::string_view text;
};

std::span<const EtcdFloor> etcd_floors();
std::span<const UpgradeNote> upgrade_notes();
std::span<const RemovedApi> removed_apis();
/// nullptr: that minor starts with it. "_" counts as "-", as it does for the components.
const RemovedFlag* find_removed_flag(std::string_view component, std::string flag, unsigned minor);
/// For an entry in the list that a flag of the API server takes, such as "batch/v1/jobs=false" in
/// "runtime-config". nullptr: that minor starts with it, or the flag takes no such list.
const RemovedListEntry* find_removed_entry(std::string_view flag, std::string_view entry,
                                           unsigned minor);
std::span<const RemovedVolumeType> removed_volume_types();
std::span<const RemovedGate> removed_gates();
std::span<const LockedGate> locked_gates();

}  // namespace kcluster
