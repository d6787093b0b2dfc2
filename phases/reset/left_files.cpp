#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "kubernetes/paths.h"
#include "kubernetes/pod_networks.h"
#include "phases/reset/left_behind.h"
#include "base/shell.h"
#include "phases/reset/passwords.h"

namespace kcluster {
namespace {

/// One of the folders that are cleaned, or a name in one that is.
bool managed(const Path& path, const LeftPlan& plan, const Files& files) {
  return std::any_of(plan.folders.begin(), plan.folders.end(), [&](const ManagedFolder& folder) {
    const Path resolved = files.resolved(folder.path);
    return path == resolved || path == folder.path ||
           (path.parent_path() == resolved && is_ours(folder, path.filename().string()));
  });
}

bool below_one(const Path& path, const LeftPlan& plan, const Files& files) {
  return std::any_of(plan.folders.begin(), plan.folders.end(), [&](const ManagedFolder& folder) {
    return lies_in(path, files.resolved(folder.path));
  });
}

/// The way to a folder of ours, such as /etc/kubernetes/pki.
bool on_the_way(const Path& path, const LeftPlan& plan) {
  return std::any_of(plan.folders.begin(), plan.folders.end(),
                     [&](const ManagedFolder& folder) { return lies_in(folder.path, path); });
}

/// Podman, nerdctl and the runtimes' packages keep files there, too.
bool is_pod_networks_file(const Path& path) {
  const auto name = path.filename().string();
  return path.parent_path() == cni::directory && !name.ends_with(".disabled") &&
         !name.starts_with("nerdctl") && !name.starts_with(".nerdctl") && name != "cni.lock" &&
         name.find("podman") == name.npos && name.find("crio") == name.npos;
}

/// What Calico and flannel remember of the node, and the addresses that they handed out.
constexpr const char* kNetworkState[] = {"/run/flannel", "/run/calico", "/var/log/calico", "/var/lib/calico", "/var/lib/cni/flannel",
                                         "/var/lib/cni/networks/cbr0",
                                         "/var/lib/cni/networks/k8s-pod-network"};

Left network_file(const Path& path, const std::string& what, const ReadPorts& look) {
  return {path.string() + what, removal_command(path, look.system.mounts(), look.files), false,
          Left::Cleaning::file, look.files.resolved(path.parent_path()) / path.filename()};
}

/// Why a file is still there: kcluster keeps it on purpose, or it is somebody else's.
std::string why_left(const Path& path) {
  if (path == paths::retired_keys) return ", encryption keys that the cluster's snapshots need";
  if (path == paths::own_backups) return ", backups, which contain the cluster's private keys";
  if (path.parent_path() == paths::upgrade && path.filename().string().starts_with("before-"))
    return ", the backup taken before an upgrade, which may contain private keys";
  if (path == Path(paths::upgrade) / "changed")
    return ", copies of the files that you edited between an upgrade and its rollback";
  return ", which kcluster did not create";
}

std::string home_of(const std::string& user, const Files& files) {
  for (const auto& line : split(files.read("/etc/passwd").value_or(""), '\n')) {
    const auto fields = split(line, ':');
    if (fields.size() > 5 && fields[0] == user) return fields[5];
  }
  return {};
}

}  // namespace

std::vector<Left> left_mounts(const LeftPlan& plan, const ReadPorts& look) {
  std::vector<Left> found;
  for (const auto& mount : look.system.mounts())
    if (below_one(mount.point, plan, look.files) && !managed(mount.point, plan, look.files))
      found.push_back({fmt::format("{} mounted at {}", mount.type, mount.point.string()),
                       "umount " + shell_word(mount.point.string()), true});
  std::reverse(found.begin(), found.end());
  return found;
}

std::vector<Left> left_files(const LeftPlan& plan, const ReadPorts& look) {
  std::vector<Left> found;
  const auto mounts = look.system.mounts();
  for (const auto& folder : plan.folders)
    for (const auto& name : look.files.list(folder.path).value_or(std::vector<std::string>{})) {
      const Path path = Path(folder.path) / name;
      if (name == "lost+found" || is_package_placeholder(name) || is_ours(folder, name) ||
          on_the_way(path, plan))
        continue;
      const auto why = why_left(path);
      found.push_back(is_pod_networks_file(path)
                          ? network_file(path, why, look)
                          : Left{path.string() + why, removal_command(path, mounts, look.files)});
    }
  return found;
}

std::vector<Left> left_network_state(const LeftPlan&, const ReadPorts& look) {
  std::vector<Left> found;
  for (const auto* path : kNetworkState)
    if (look.files.look(path))
      found.push_back(network_file(path, ", the state of a pod network", look));
  return found;
}

/// They stay with the machine's other settings, but people should know before they give it away.
std::vector<Left> left_logins(const LeftPlan& plan, const ReadPorts& look) {
  std::vector<Left> found;
  for (const auto& each : stored_passwords(look.files)) {
    const auto what = fmt::format("the passwords of {} in {}", each.of, each.path);
    if (plan.clean_passwords)
      found.push_back({what + ", which was edited", "editor " + each.path});
    else
      found.push_back({what, "kcluster reset --clean-passwords"});
  }
  return found;
}

std::vector<Left> left_kubeconfigs(const LeftPlan&, const ReadPorts& look) {
  std::vector<std::string> homes{look.environment("HOME").value_or("")};
  if (const auto user = look.environment("SUDO_USER")) homes.push_back(home_of(*user, look.files));
  std::vector<Left> found;
  for (const auto& home : homes) {
    const auto path = home + "/.kube/config";
    if (!home.empty() && look.files.look(path))
      found.push_back({path + ", may contain this cluster's credentials", "rm " + shell_word(path)});
  }
  return found;
}

}  // namespace kcluster
