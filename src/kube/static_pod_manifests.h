#pragma once
#include <string>
#include <vector>

#include "base/json.h"
#include "host/files.h"

/// Static pods, read and found as the kubelet does it.
namespace kcluster {

/// The first document of a manifest; null if there is no such file, or if that is no mapping.
/// Throws Error if the file cannot be read, or is not YAML.
Json read_static_pod(const Files& files, const Path& manifest);
/// The same for the control plane's own manifest of that component, such as "etcd".
Json read_component_pod(const Files& files, const std::string& component);

/// The directory or file that the kubelet takes its static pods from: by --pod-manifest-path, else
/// by staticPodPath in its configuration and drop-ins, else /etc/kubernetes/manifests. Without its
/// command line, the flags are taken from its unit.
Path static_pod_path(const Files& files, const std::vector<std::string>& kubelet_command);
/// For the kubelet that runs on these files.
Path static_pod_path(const Files& files);

/// The files that a kubelet would read there: no directories and no hidden files, whatever their
/// extensions and contents. Throws Error if the directory cannot be listed.
std::vector<Path> manifests_in(const Files& files, const Path& directory_or_file);
/// Those in static_pod_path(); none if that cannot be listed.
std::vector<Path> static_pod_manifests(const Files& files);

}  // namespace kcluster
