#include "plan/pods/mounts.h"

#include "base/json_in.h"

namespace kcluster {
namespace {

std::string without_slash(std::string path) {
  while (path.size() > 1 && path.ends_with('/')) path.pop_back();
  return path;
}

bool lies_in(const std::string& path, const std::string& folder) {
  if (folder.empty()) return false;
  return path == folder || path.starts_with(folder == "/" ? folder : folder + "/");
}

/// nullptr: there is none.
const Json* innermost_mount(const Json& pod, const std::string& component,
                            const std::string& path) {
  const Json* found = nullptr;
  std::size_t deepest = 0;
  for (const auto& mount : list_in(pod_container(pod, component), "/volumeMounts")) {
    const auto folder = without_slash(string_in(mount, "/mountPath"));
    if (!lies_in(path, folder) || folder.size() < deepest) continue;
    found = &mount;
    deepest = folder.size();
  }
  return found;
}

}  // namespace

const Json& pod_container(const Json& pod, const std::string& component) {
  const auto& containers = list_in(pod, "/spec/containers");
  for (const auto& each : containers)
    if (string_in(each, "/name") == component) return each;
  return value_in(pod, "/spec/containers/0");
}

std::string pod_image(const Json& pod, const std::string& component) {
  return string_in(pod_container(pod, component), "/image");
}

std::string mounted_volume(const Json& pod, const std::string& component, const std::string& path) {
  const auto* mount = innermost_mount(pod, component, without_slash(path));
  return mount ? string_in(*mount, "/name") : "";
}

std::string host_path(const Json& pod, const std::string& component, const std::string& path) {
  const auto wanted = without_slash(path);
  const auto* mount = innermost_mount(pod, component, wanted);
  if (!mount) return {};
  const auto below = string_in(*mount, "/subPath");
  const auto inside = wanted.substr(without_slash(string_in(*mount, "/mountPath")).size());
  for (const auto& volume : list_in(pod, "/spec/volumes")) {
    if (string_in(volume, "/name") != string_in(*mount, "/name")) continue;
    const auto host = without_slash(string_in(volume, "/hostPath/path"));
    if (host.empty()) return {};
    return without_slash(host + (below.empty() ? "" : "/" + below) + inside);
  }
  return {};
}

}  // namespace kcluster
