#pragma once
#include <chrono>
#include <optional>
#include <string_view>

/// The names of the add-on local-path, and the values of its key `keepDeletedVolumes`.
namespace kcluster::local_path {

/// Of the add-on, and of its StorageClass.
inline constexpr const char* name = "local-path";
inline constexpr const char* class_path = "/apis/storage.k8s.io/v1/storageclasses/local-path";
inline constexpr const char* provisioner = "rancher.io/local-path";
/// Each volume is a directory in it, named VOLUME_NAMESPACE_CLAIM.
inline constexpr const char* directory = "/opt/local-path-provisioner";

/// On the StorageClass: the key's value. Releases up to 0.4.0 did not write it.
inline constexpr const char* keep_annotation = "kcluster.dev/keep-deleted-volumes";
inline constexpr const char* keep_default = "7d";
inline constexpr const char* keep_none = "none";

/// Of "7d", "36h", "90m" or "30s", up to ten years. nullopt for any other text, also for "none".
std::optional<std::chrono::seconds> keep_time(std::string_view text);

}  // namespace kcluster::local_path
