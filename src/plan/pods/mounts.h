#pragma once
#include <string>

#include "base/json.h"

/// Which path of the host a path in a static pod's container is.
namespace kcluster {

/// The container of that name, else the pod's first; null: it has none.
const Json& pod_container(const Json& pod, const std::string& component);

/// The image of that container.
std::string pod_image(const Json& pod, const std::string& component);

/// The name of the innermost volume that is mounted at or above the path; "": none is.
std::string mounted_volume(const Json& pod, const std::string& component, const std::string& path);

/// The same path on the host, through the volume's hostPath; "": it is in no such volume.
std::string host_path(const Json& pod, const std::string& component, const std::string& path);

}  // namespace kcluster
