#include "plan/machines/setup.h"

#include <algorithm>

#include "base/json_in.h"
#include "config/uses_ipv6.h"
#include "plan/images.h"
#include "plan/pods/args.h"

namespace kcluster {
namespace {

bool allows_swap(const MachinesFile& file) {
  if (const auto flag = last_value(file.config.init.node.kubelet_extra_args, "fail-swap-on"))
    return *flag == "false";
  return value_in(file.config.kubelet, "/failSwapOn") == false;
}

}  // namespace

/// Through bash, since the directory may be mounted noexec.
std::vector<std::string> setup_command(const MachinesFile& file, const std::string& package,
                                       const std::string& directory) {
  const auto version = file.version();
  if (package == "keepalived" || package == "haproxy" || package == "skopeo" ||
      package == "libcurl4")
    return {"bash", "-c", ". \"$0\" && require_system && apt_install " + package + " --reinstall",
            directory + "/setup-common.sh"};
  if (package == "kubelet") {
    std::vector<std::string> command{"bash", directory + "/setup-kubetools.sh", version};
    if (allows_swap(file)) command.emplace_back("--keep-swap");
    return command;
  }
  const auto minor = "v1." + std::to_string(file.config.cluster.kubernetes_version.value()->minor);
  std::vector<std::string> command{"bash",
                                   directory + "/setup-container.sh",
                                   package,
                                   "--version",
                                   minor,
                                   "--sandbox-image",
                                   pause_image(file.config.cluster)};
  if (uses_ipv6(file)) command.emplace_back("--ipv6");
  return command;
}

std::vector<std::string> install_command(const std::vector<std::string>& packages,
                                         const std::string& directory) {
  std::vector<std::string> command{"bash", "-c", R"(. "$0" && install_listed "$@")",
                                   directory + "/setup-common.sh"};
  command.insert(command.end(), packages.begin(), packages.end());
  return command;
}

std::string package_request(const MachinesFile& file, const std::string& package) {
  if (package == "kubelet") return "kubelet:" + file.version().substr(1);
  if (package != "cri-o") return package;
  return "cri-o:1." + std::to_string(file.config.cluster.kubernetes_version.value()->minor);
}

MachinesFile with_version(MachinesFile file, const std::string& version) {
  if (version.empty()) return file;
  file.config.cluster.kubernetes_version = version;
  file.documents["ClusterConfiguration"]["kubernetesVersion"] = version;
  return file;
}

}  // namespace kcluster
