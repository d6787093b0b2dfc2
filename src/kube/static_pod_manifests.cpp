#include "kube/static_pod_manifests.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "kube/kubelet_flag.h"
#include "kube/pod_command.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

Json first_document(const Files& files, const Path& path) {
  return first_mapping(files.read(path).value_or(""), path.string()).value_or(Json());
}

/// Links are followed, as the kubelet follows them.
bool is_regular_file(const Files& files, const Path& path) {
  const auto stat = attempt([&] { return files.look(files.resolved(path)); });
  return stat && *stat && (*stat)->kind == Stat::Kind::file;
}

/// Its file, then the drop-ins that outweigh it.
std::vector<Path> kubelet_configurations(const Files& files, const Path& file,
                                         const Path& drop_ins) {
  std::vector<Path> all{file};
  if (!drop_ins.is_absolute()) return all;
  const auto names = attempt([&] { return files.list(drop_ins); }).value.value_or(std::nullopt);
  for (const auto& name : names.value_or(std::vector<std::string>()))
    if (name.ends_with(".conf")) all.push_back(drop_ins / name);
  return all;
}

}  // namespace

Json read_static_pod(const Files& files, const Path& manifest) {
  return first_document(files, manifest);
}

Json read_component_pod(const Files& files, const std::string& component) {
  return read_static_pod(files, Path(paths::manifests) / (component + ".yaml"));
}

Path static_pod_path(const Files& files, const std::vector<std::string>& kubelet_command) {
  const auto flag = [&](const std::string& name) -> Path {
    return kubelet_command.empty() ? kubelet_flag(files, "--" + name).value
                                   : flag_value(kubelet_command, name).value_or("");
  };
  if (auto path = flag("pod-manifest-path"); path.is_absolute()) return path;
  auto file = flag("config");
  if (kubelet_command.empty() || !file.is_absolute()) file = kubelet_config_file(files);
  Path found = paths::manifests;
  for (const auto& each : kubelet_configurations(files, file, flag("config-dir"))) {
    const auto settings = attempt([&] { return first_document(files, each); });
    const Path path = settings ? string_in(*settings, "/staticPodPath") : "";
    if (!path.empty()) found = (file.parent_path() / path).lexically_normal();  // may be relative
  }
  return found;
}

Path static_pod_path(const Files& files) {
  return static_pod_path(files, kubelet_process_command(files));
}

std::vector<Path> manifests_in(const Files& files, const Path& directory_or_file) {
  if (is_regular_file(files, directory_or_file)) return {directory_or_file};
  std::vector<Path> found;
  for (const auto& name : files.list(directory_or_file).value_or(std::vector<std::string>()))
    if (!name.starts_with('.') && is_regular_file(files, directory_or_file / name))
      found.push_back(directory_or_file / name);
  return found;
}

std::vector<Path> static_pod_manifests(const Files& files) {
  const auto found = attempt([&] { return manifests_in(files, static_pod_path(files)); });
  return found.value.value_or(std::vector<Path>());
}

}  // namespace kcluster
