#include "workloads/volume_policy.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kube/server_side.h"
#include "kubernetes/local_path.h"

namespace kcluster {
namespace {

constexpr const char* kProvisionerManager = "local-path-provisioner";

std::string annotation_of(const Json& object, const std::string& key) {
  const auto& all = value_in(object, "/metadata/annotations");
  return all.contains(key) && all[key].is_string() ? all[key].get<std::string>() : "";
}

std::optional<Time> creation_of(const Json& object) {
  return parse_time(string_in(object, "/metadata/creationTimestamp"));
}

/// Who has set the reclaim policy, by the API server's records; "": several have, or it is unknown.
std::string policy_manager(const Json& volume) {
  std::vector<std::string> managers;
  for (const auto& entry : list_in(volume, "/metadata/managedFields"))
    if (value_in(entry, "/fieldsV1/f:spec").contains("f:persistentVolumeReclaimPolicy"))
      managers.push_back(string_in(entry, "/manager"));
  return managers.size() == 1 ? managers.front() : "";
}

bool policy_follows_key(const Json& volume, const LocalVolume& seen,
                        const LocalPathClass& storage_class) {
  if (annotation_of(volume, "pv.kubernetes.io/provisioned-by") != local_path::provisioner ||
      string_in(volume, "/spec/storageClassName") != local_path::name ||
      !string_in(volume, "/metadata/deletionTimestamp").empty())
    return false;
  const auto manager = policy_manager(volume);
  if (value_in(volume, "/metadata/annotations").contains(kExpiresAnnotation))
    return seen.is_marked && (manager == kProvisionerManager || manager == kFieldManager);
  // A retained volume that is older than kcluster's class has its policy from the user's own class.
  const bool is_of_own_class =
      storage_class.keep_time() && creation_of(volume) >= storage_class.created;
  return manager == kProvisionerManager && (!seen.retains || is_of_own_class);
}

}  // namespace

std::optional<Seconds> LocalPathClass::keep_time() const {
  return retains ? local_path::keep_time(keep) : std::nullopt;
}

std::optional<LocalPathClass> read_local_path_class(const Client& api) {
  const auto found = api.get(local_path::class_path);
  if (!found || string_in(*found, "/provisioner") != local_path::provisioner) return std::nullopt;
  return LocalPathClass{annotation_of(*found, local_path::keep_annotation),
                        string_in(*found, "/reclaimPolicy") == kRetain,
                        creation_of(*found).value_or(Time::max())};
}

LocalVolume local_volume(const Json& volume, const LocalPathClass& storage_class) {
  const auto phase = string_in(volume, "/status/phase");
  LocalVolume seen{
      .name = string_in(volume, "/metadata/name"),
      .claim = string_in(volume, "/spec/claimRef/namespace") + "/" +
               string_in(volume, "/spec/claimRef/name"),
      .node = annotation_of(volume, "local.path.provisioner/selected-node"),
      .path = string_in(volume, "/spec/local/path") + string_in(volume, "/spec/hostPath/path"),
      .retains = string_in(volume, "/spec/persistentVolumeReclaimPolicy") == kRetain,
      .is_bound = phase == "Bound",
      .is_marked = annotation_of(volume, kExpiresAnnotation) == "true"};
  seen.follows_key = policy_follows_key(volume, seen, storage_class);
  // Without the UID it is reserved for a new claim, although its phase may not say so yet.
  if (phase == "Released" && !string_in(volume, "/spec/claimRef/uid").empty())
    seen.released = parse_time(string_in(volume, "/status/lastPhaseTransitionTime"));
  return seen;
}

std::vector<LocalVolume> read_local_volumes(const Client& api,
                                            const LocalPathClass& storage_class) {
  std::vector<LocalVolume> volumes;
  api.for_each(kVolumesPath,
               [&](const Json& each) { volumes.push_back(local_volume(each, storage_class)); });
  return volumes;
}

void set_reclaim_policy(Json& volume, const std::string& policy) {
  volume["metadata"]["annotations"][kExpiresAnnotation] = "true";
  volume["spec"]["persistentVolumeReclaimPolicy"] = policy;
}

std::string command_to_keep(const std::string& volume) {
  return fmt::format("kubectl annotate --overwrite pv {} {}=false", volume, kExpiresAnnotation);
}

std::string command_to_remove(const std::string& volume) {
  return "kubectl patch pv " + volume +
         R"( -p '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')";
}

}  // namespace kcluster
