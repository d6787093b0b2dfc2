#include "phases/backup/observe/backup.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "host/mounts.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/image_name.h"
#include "kubernetes/paths.h"
#include "plan/pods/mounts.h"
#include "plan/pods/static_pod.h"

namespace kcluster {
namespace {

constexpr std::uint64_t kLargest = 16 << 20;  // bytes of one file; configurations are far smaller
constexpr std::uint64_t kLargestTotal = 500 << 20;  // a restore takes a little more (archive/archive.h)
constexpr std::size_t kMostEntries = 2000;    // of one directory tree, likewise

class Collect {
 public:
  explicit Collect(const Files& files) : files_(files) {}

  /// What lies at the path, links followed; nullopt: nothing that can be read.
  std::optional<Stat::Kind> kind(const Path& path) const {
    const auto seen = look(path);
    return seen ? std::optional(seen->kind) : std::nullopt;
  }

  void file(const Path& path) {
    if (kind(path) == Stat::Kind::file) found_.insert(path.lexically_normal());
  }

  void tree(const Path& folder) {
    std::vector<Path> entries;
    if (!walk(folder, {}, entries))
      return lacks(fmt::format("{}: it has more than {} entries", folder.string(), kMostEntries));
    for (const auto& path : entries) file(path);
  }

  void leave_out(const Path& path) { left_out_.push_back(path); }
  void lacks(const std::string& what) { warnings_.insert("the backup lacks " + what); }

  void finish(BackupSeen& seen) {
    std::multimap<std::uint64_t, Path> by_size;  // keys and manifests are among the smallest
    for (const auto& path : found_)
      if (!is_left_out(path)) by_size.emplace(look(path).value_or(Stat{}).size, path);
    for (std::uint64_t total = 0; const auto& [size, path] : by_size)
      if (size > kLargest)
        lacks(fmt::format("{}: it is larger than {} MiB", path.string(), kLargest >> 20));
      else if ((total += size) > kLargestTotal)
        lacks(fmt::format("{}: the files would be larger than {} MiB in all", path.string(), kLargestTotal >> 20));
      else
        seen.files.push_back(path);
    std::sort(seen.files.begin(), seen.files.end());
    seen.warnings.assign(warnings_.begin(), warnings_.end());
  }

 private:
  std::optional<Stat> look(const Path& path) const {
    const auto seen = attempt([&] { return files_.look(files_.resolved(path)); });
    return seen && *seen && (*seen)->kind != Stat::Kind::link ? *seen : std::nullopt;
  }

  bool is_left_out(const Path& path) const {
    return std::ranges::any_of(left_out_, [&](const Path& each) { return lies_in(path, each); });
  }

  /// False when the tree is too large. `above`: the directories on the way, to end loops of links.
  bool walk(const Path& folder, std::set<Path> above, std::vector<Path>& entries) const {
    if (is_left_out(folder) || !above.insert(files_.resolved(folder)).second) return true;
    for (const auto& name : files_.list(folder).value_or(std::vector<std::string>{})) {
      entries.push_back(folder / name);
      if (entries.size() > kMostEntries) return false;
      if (kind(folder / name) == Stat::Kind::folder && !walk(folder / name, above, entries))
        return false;
    }
    return true;
  }

  const Files& files_;
  std::set<Path> found_;
  std::vector<Path> left_out_;
  std::set<std::string> warnings_;
};

bool is_component(const std::string& name) {
  return std::ranges::count(kControlPlanePods, name) > 0;
}

bool is_log(const std::string& flag) { return flag.ends_with("log-path") || flag == "log-file"; }

/// Only older kubeadms mount all of /etc/pki, where people also keep their own keys.
bool is_trust_store(const Path& folder, const std::string& volume) {
  if (folder == "/etc/pki") return volume == "etc-pki";
  return folder == "/etc/ssl/certs" || std::ranges::count(trust_folder_candidates(), folder) > 0;
}

void take_flags(const Json& pod, const std::string& container, Collect& collect) {
  for (const auto& [name, value] :
       flags_of(pod_command(pod, container).value_or(std::vector<std::string>{}))) {
    if (!value.starts_with('/')) continue;
    const auto mounted = host_path(pod, container, value);
    const auto& path = mounted.empty() ? value : mounted;
    if (is_log(name))
      collect.leave_out(path);
    else if (collect.kind(path))
      collect.file(path);
    else if (!mounted.empty() && is_component(container) && !name.ends_with("-dir"))
      collect.lacks(
          fmt::format("{}: {} names it with --{}, but it does not exist", path, container, name));
  }
}

/// They hold what no flag names, such as the key of a CA or the kubeconfig of a webhook.
void take_directories(const Json& pod, const Json& container, Collect& collect) {
  const auto name = string_in(container, "/name");
  for (const auto& mount : list_in(container, "/volumeMounts")) {
    const Path folder = host_path(pod, name, string_in(mount, "/mountPath"));
    if (value_in(mount, "/readOnly") == true && !folder.empty() &&
        !is_trust_store(folder, string_in(mount, "/name")) &&
        collect.kind(folder) == Stat::Kind::folder)
      collect.tree(folder);
  }
}

void take_pod(const Json& pod, Collect& collect, BackupSeen& seen) {
  for (const auto& container : list_in(pod, "/spec/containers")) {
    const auto name = string_in(container, "/name"), image = string_in(container, "/image");
    if (!image.empty()) seen.images.push_back(image);
    take_flags(pod, name, collect);
    if (is_component(name)) take_directories(pod, container, collect);
  }
  for (const auto& volume : list_in(pod, "/spec/volumes"))
    if (const auto path = string_in(volume, "/hostPath/path"); !path.empty()) collect.file(path);
}

/// As the kubelet reads them: no directories, no hidden files, and the first document of each.
void take_manifests(const Files& files, Collect& collect, BackupSeen& seen) {
  for (const auto& name : files.list(paths::manifests).value_or(std::vector<std::string>{})) {
    const auto path = Path(paths::manifests) / name;
    if (name.starts_with('.') || collect.kind(path) != Stat::Kind::file) continue;
    const auto pod = attempt([&] {
      return first_mapping(files.read(path).value_or(""), path.string()).value_or(Json());
    });
    if (!pod) {
      collect.lacks("the files that a manifest names, because it cannot be read: " + pod.why);
      continue;
    }
    take_pod(*pod, collect, seen);
    if (name == "kube-apiserver.yaml")
      seen.kubernetes_version = image_tag(pod_image(*pod, "kube-apiserver"));
  }
}

// the keys of such a provider are elsewhere
void warn_of_kms(const Files& files, BackupSeen& seen) {
  for (const auto& path : seen.files) {
    const auto text = files.read(path).value_or("");
    if (text.find("kind: EncryptionConfiguration") != text.npos && text.find("kms:") != text.npos)
      seen.warnings.push_back(
          path.string() +
          " uses a KMS plugin: without its keys the Secrets in the backup cannot be decrypted");
  }
}

}  // namespace

Json BackupSeen::about() const {
  Json made{{"kubernetesVersion", kubernetes_version}, {"images", images}};
  if (!warnings.empty()) made["warnings"] = warnings;
  return made;
}

BackupSeen observe_backup(const Files& files) {
  BackupSeen seen;
  Collect collect(files);
  const Path kubernetes(paths::kubernetes);
  collect.leave_out(kubernetes / "tmp");
  for (const auto& name : files.list(kubernetes).value_or(std::vector<std::string>{}))
    if (collect.kind(kubernetes / name) == Stat::Kind::folder)
      collect.tree(kubernetes / name);
    else
      collect.file(kubernetes / name);
  for (const char* path :
       {paths::kubelet_config, paths::kubelet_instance_config, paths::kubelet_flags})
    collect.file(path);
  take_manifests(files, collect, seen);
  collect.finish(seen);
  warn_of_kms(files, seen);
  return seen;
}

}  // namespace kcluster
