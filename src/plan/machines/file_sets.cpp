#include "plan/machines/file_sets.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <tuple>

#include "base/attempt.h"
#include "base/error.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "pki/digest.h"
#include "plan/pods/static_pod.h"

namespace kcluster {
namespace {

std::shared_ptr<const Secret> decoded(const Json& text) {
  return std::make_shared<const Secret>(
      required(unbase64(text.get<std::string>()), "a file is not base64"));
}

bool is_mounted(const std::string& path, const ControlPlaneComponent& component,
                const ClusterConfiguration& cluster) {
  const auto covers = [&](const std::string& mount) {
    return (path + "/").starts_with(mount.ends_with('/') ? mount : mount + "/");
  };
  const auto is_covering_trust_folder = [&](const char* folder) {
    return covers(folder) && mounts_trust_folder({}, folder);  // also after every upgrade
  };
  // The scheduler has neither the certificates nor the system's CAs.
  const bool has_usual_mounts =
      &component != &cluster.scheduler &&
      (covers(cluster.certificates_dir) || covers("/etc/ssl/certs") ||
       std::ranges::any_of(trust_folder_candidates(), is_covering_trust_folder));
  return has_usual_mounts ||
         std::ranges::any_of(component.extra_volumes, covers, &HostPathMount::mount_path);
}

/// A file that is reread needs its directory, which is mounted unless it is as wide as
/// /etc/kubernetes.
HostPathMount volume_for(const std::string& path, const std::string& flag) {
  const std::string directory = std::filesystem::path(path).parent_path();
  const bool whole = is_reread_flag(flag) && std::ranges::count(directory, '/') > 2;
  const auto& mounted = whole ? directory : path;
  return {kFileVolumePrefix + hex(sha256(mounted)).substr(0, 8), mounted, mounted,
          whole ? "Directory" : "File", true};
}

void require_on_control_planes(const std::string& path, const std::string& flag,
                               const MachinesFile& file) {
  for (const auto& machine : file.machines)
    if (machine.control_plane &&
        std::ranges::count(files_set(file, machine).files, path, &ManagedFile::path) == 0)
      throw Error(
          fmt::format("--{} needs {}, which `files` does not give to {}", flag, path, machine.name),
          "give it to all control planes: role: control-plane", Exit::usage);
}

/// The listed files that the flag leads to; the one that it names comes first.
std::vector<std::string> files_behind(const Arg& flag, const std::vector<FileSpec>& files) {
  std::vector<std::string> found;
  for (const auto& named : files) {
    if (named.path != flag.value) continue;
    found.push_back(named.path);
    for (const auto& other : files)
      if (named.content->reveal().find(other.path) != std::string::npos)
        found.push_back(other.path);
  }
  return found;
}

/// By their keys in the ClusterConfiguration.
std::map<std::string, ControlPlaneComponent*> components_of(ClusterConfiguration& cluster) {
  return {{"apiServer", &cluster.api_server},
          {"controllerManager", &cluster.controller_manager},
          {"scheduler", &cluster.scheduler}};
}

void add_volume(const HostPathMount& volume, const std::string& key,
                ControlPlaneComponent& component, MachinesFile& file) {
  component.extra_volumes.push_back(volume);
  file.documents["ClusterConfiguration"][key]["extraVolumes"].push_back(
      {{"name", volume.name},
       {"hostPath", volume.host_path},
       {"mountPath", volume.mount_path},
       {"pathType", volume.path_type},
       {"readOnly", true}});
}

}  // namespace

Json file_set_document(const FileSet& set) {
  Json document{{"name", set.name},
                {"files", Json::array()},
                {"criSocket", set.cri_socket},
                {"logins", Json::object()},
                {"testImages", set.test_images}};
  for (const auto& file : set.files) {
    document["files"].push_back({{"path", file.path},
                                 {"content", base64(file.content->reveal())},
                                 {"mode", file.mode},
                                 {"owner", file.owner}});
    if (file.inherits_mode) document["files"].back()["inheritsMode"] = true;
  }
  for (const auto& [host, login] : set.containerd_logins)
    document["logins"][host] = base64(login->reveal());
  // The other sets keep the checksums that earlier versions have recorded.
  if (set.name == kKernelSet) document.update({{"modules", set.modules}, {"sysctls", set.sysctls}});
  return document;
}

FileSet parse_file_set(const Json& document) {
  FileSet set{document.at("name"), {}, document.at("criSocket")};
  for (const auto& file : document.at("files"))
    set.files.push_back({file.at("path"), decoded(file.at("content")), file.at("mode"),
                         file.at("owner"), file.value("inheritsMode", false)});
  for (const auto& login : document.at("logins").items())
    set.containerd_logins[login.key()] = decoded(login.value());
  document.at("testImages").get_to(set.test_images);
  set.modules = document.value("modules", set.modules);
  set.sysctls = document.value("sysctls", set.sysctls);
  return set;
}

FileSet files_set(const MachinesFile& file, const MachineSpec& machine) {
  FileSet set{kFilesSet};
  for (const auto& spec : file.setup.files)
    if (std::ranges::count(spec.machines, machine.name) > 0)
      set.files.push_back({.path = spec.path,
                           .content = spec.content,
                           .mode = spec.mode.value_or(0600),
                           .owner = spec.owner,
                           .inherits_mode = !spec.mode});
  if (!machine.kubelet.empty())
    set.files.push_back(
        {paths::kubelet_overrides, std::make_shared<const Secret>(write_yaml(machine.kubelet))});
  return set;
}

FileSet kernel_set(const MachinesFile& file) {
  FileSet set{
      .name = kKernelSet, .modules = file.setup.kernel_modules, .sysctls = file.setup.sysctls};
  const auto add = [&](const char* path, const std::vector<std::string>& lines) {
    if (!lines.empty())
      set.files.push_back({path, std::make_shared<const Secret>("# Written by kcluster apply.\n" +
                                                                join(lines, "\n") + "\n")});
  };
  std::vector<std::string> settings;
  for (const auto& [name, value] : set.sysctls)
    settings.push_back(fmt::format("{} = {}", name, value));
  add("/etc/modules-load.d/kcluster.conf", set.modules);
  add("/etc/sysctl.d/zz-kcluster.conf", settings);  // the last file wins
  return set;
}

void add_file_volumes(MachinesFile& file) {
  auto& cluster = file.config.cluster;
  for (const auto& [key, component] : components_of(cluster))
    for (const auto& flag : component->extra_args)
      for (const auto& path : files_behind(flag, file.setup.files)) {
        require_on_control_planes(path, flag.name, file);
        if (!is_mounted(path, *component, cluster))
          add_volume(volume_for(path, path == flag.value ? flag.name : ""), key, *component, file);
      }
}

void keep_named_file_volumes(const ClusterConfiguration& stored, MachinesFile& file) {
  auto before = stored;
  const auto earlier = components_of(before);
  for (const auto& [key, component] : components_of(file.config.cluster))
    for (const auto& volume : earlier.at(key)->extra_volumes) {
      const auto needs_it = [&, &wanted = *component](const Arg& flag) {
        return (flag.value + "/").starts_with(volume.mount_path + "/") &&
               !is_mounted(flag.value, wanted, file.config.cluster);
      };
      if (volume.name.starts_with(kFileVolumePrefix) &&
          std::ranges::any_of(component->extra_args, needs_it))
        add_volume(volume, key, *component, file);
    }
}

}  // namespace kcluster
