#include "observe/tracked_files.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "diagnosis/changed_file.h"
#include "kube/kubelet_flag.h"
#include "kube/node_network.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

constexpr std::uint64_t kLargestTracked = 256 << 10;
constexpr const char* kLeftOut = " (left out)";
constexpr std::string_view kCredentialKeys[] = {
    "client-certificate-data:", "client-key-data:", "token:", "password:"};

struct ReadBy {
  const char *path, *reader;
};
constexpr ReadBy kTrackedKubeconfigs[] = {
    {paths::kubelet_conf, readers::kubelet},
    {paths::admin_conf, readers::kubectl},
    {paths::controller_manager_conf, "kube-controller-manager"},
    {paths::scheduler_conf, "kube-scheduler"}};
/// A name that ends with ".d" stands for the files in that directory.
constexpr ReadBy kUsualFiles[] = {{paths::kubelet_config, readers::kubelet},
                                  {paths::kubelet_instance_config, readers::kubelet},
                                  {paths::kubelet_flags, readers::kubelet},
                                  {paths::kubelet_defaults, readers::kubelet},
                                  {"/etc/containerd/config.toml", readers::runtime},
                                  {"/etc/containerd/conf.d", readers::runtime},
                                  {"/etc/systemd/system/containerd.service", readers::runtime},
                                  {"/etc/systemd/system/containerd.service.d", readers::runtime},
                                  {"/etc/crio/crio.conf", readers::runtime},
                                  {"/etc/crio/crio.conf.d", readers::runtime},
                                  {"/etc/systemd/system/crio.service", readers::runtime},
                                  {"/etc/systemd/system/crio.service.d", readers::runtime}};

std::string_view credential_key(const std::string& line) {
  const auto* key = std::ranges::find_if(
      kCredentialKeys, [&](std::string_view each) { return trim(line).starts_with(each); });
  return key == std::end(kCredentialKeys) ? std::string_view() : *key;
}

/// nullopt: it is not laid out as kubeadm and kubectl write it, so a credential could remain.
std::optional<std::string> without_credentials(const std::string& kubeconfig) {
  constexpr std::size_t kLongestSetting = 200;
  auto lines = split(kubeconfig, '\n');
  for (auto& line : lines)
    if (const auto key = credential_key(line); !key.empty())
      line = line.substr(0, line.find(key) + key.size()) + kLeftOut;
    else if (line.find("token\"") != line.npos || line.find("token:") != line.npos ||
             (line.size() > kLongestSetting &&
              !trim(line).starts_with("certificate-authority-data:")))
      return std::nullopt;
  return join(lines, "\n");
}

}  // namespace

bool is_tracked_kubeconfig(const std::string& path) {
  return std::ranges::any_of(kTrackedKubeconfigs, [&](auto each) { return path == each.path; });
}

std::string only_server_in(const std::string& kubeconfig) {
  constexpr std::string_view kKey = "server:";
  std::vector<std::string> servers;
  for (const auto& line : split(kubeconfig, '\n'))
    if (trim(line).starts_with(kKey)) servers.emplace_back(trim(trim(line).substr(kKey.size())));
  return servers.size() == 1 ? servers.front() : "";
}

std::optional<TrackedFile> read_tracked_file(const std::string& path, const std::string& reader,
                                             const Files& files) {
  const auto read = attempt([&]() -> std::optional<TrackedFile> {
    const auto stat = files.look(files.resolved(path));
    if (!stat || stat->kind != Stat::Kind::file || stat->size > kLargestTracked)
      return std::nullopt;
    auto text = files.read(path);
    if (text && is_tracked_kubeconfig(path)) text = without_credentials(*text);
    if (!text) return std::nullopt;
    return TrackedFile{reader, *text, stat->mode, stat->modified};
  });
  return read.value.value_or(std::nullopt);
}

TrackedFiles tracked_files(const Files& files) {
  TrackedFiles all;
  const auto add = [&](const std::string& path, const std::string& reader, bool by_flag = false) {
    if (all.contains(path)) return;
    if (auto file = read_tracked_file(path, reader, files))
      (all[path] = *std::move(file)).is_named_by_flag = by_flag;
  };
  const auto add_directory = [&](const Path& directory, const char* reader, bool by_flag) {
    const auto names = attempt([&] { return files.list(directory); }).value.value_or(std::nullopt);
    for (const auto& name : names.value_or(std::vector<std::string>{}))
      if (!name.starts_with('.')) add(directory / name, reader, by_flag);
  };
  for (const std::string pod : kControlPlanePods)
    add(Path(paths::manifests) / (pod + ".yaml"), pod);
  for (const auto& [path, reader] : kTrackedKubeconfigs) add(path, reader);
  for (const auto& [path, reader] : kUsualFiles)
    std::string_view(path).ends_with(".d") ? add_directory(path, reader, false) : add(path, reader);
  for (const auto& name : cni_configurations(files))
    add(Path(paths::cni_config).parent_path() / name, readers::network);
  for (const auto& path : kubelet_unit_files(files)) add(path, readers::kubelet);
  for (const auto& each : kubelet_flag_files(files)) add(each.first, readers::kubelet, true);
  add(kubelet_config_file(files), readers::kubelet, true);
  if (const auto directory = kubelet_flag(files, "--config-dir").value; directory.starts_with('/'))
    add_directory(directory, readers::kubelet, true);
  return all;
}

std::optional<std::string> with_credentials(const std::string& text, const std::string& present) {
  const auto own = split(present, '\n');
  auto lines = split(text, '\n');
  auto next = own.begin();
  for (auto& line : lines) {
    const auto key = credential_key(line);
    if (key.empty() || !line.ends_with(kLeftOut)) continue;
    next = std::find_if(next, own.end(), [&](auto& each) { return credential_key(each) == key; });
    if (next == own.end()) return std::nullopt;
    line = line.substr(0, line.find(key)) + next->substr(next->find(key));
    ++next;
  }
  return join(lines, "\n");
}

}  // namespace kcluster
