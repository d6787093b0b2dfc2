#pragma once
#include <map>
#include <string>

#include "base/json.h"

/// A cluster's settings as one document: its ClusterConfiguration, with the KubeletConfiguration
/// below `kubelet` and the KubeProxyConfiguration below `kubeProxy`.
namespace kcluster {

inline constexpr const char* kKubeletSettings = "kubelet";
inline constexpr const char* kProxySettings = "kubeProxy";

/// Applies "KEY=VALUE". Flags and variables are addressed by name: apiServer.extraArgs.v=4. Lists
/// of strings are comma-separated, other structured values are YAML. Throws Error (exit usage).
void set_setting(Json& settings, const std::string& assignment);
void unset_setting(Json& settings, const std::string& key);

/// Every value under the key that set_setting() takes for it.
std::map<std::string, Json> flat_settings(const Json& settings);

/// The ClusterConfiguration alone.
Json cluster_document(Json settings);

/// Throws Error (exit usage) with every fault that a configuration file of them would have. The
/// rules for new clusters only judge what they would not find in `before` too.
void check_settings(const Json& settings, const Json& before);

}  // namespace kcluster
