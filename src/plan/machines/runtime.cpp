#include "plan/machines/runtime.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "kubernetes/traits.h"
#include "plan/machines/differences.h"

namespace kcluster {
namespace {

constexpr const char* kCrio = "cri-o";
constexpr const char* kContainerd = "containerd";

/// From "containerd://1.6.20~ds1"; nullopt: the Node has another runtime. One that is down, as
/// after an interrupted upgrade, is "Unknown" and counts as old.
std::optional<Version> version_of(const std::string& runtime, const Json& node) {
  const auto text = string_in(node, "/status/nodeInfo/containerRuntimeVersion");
  const auto prefix = runtime + "://";
  if (!text.starts_with(prefix)) return std::nullopt;
  const auto version = text.substr(prefix.size());
  return Version::parse(version.substr(0, version.find_first_not_of("v0123456789.")))
      .value_or(Version());
}

}  // namespace

std::string RuntimeUpgrade::words() const {
  if (runtime == kCrio) return fmt::format("CRI-O to 1.{}", version.minor);
  return fmt::format("containerd to {}.{} or newer", version.major, version.minor);
}

std::string RuntimeUpgrade::crio_minor() const {
  return runtime == kCrio ? fmt::format("{}.{}", version.major, version.minor) : "";
}

std::string RuntimeUpgrade::restarts(const MachineSpec& machine) const {
  if (runtime != kCrio) return runtime + ", kubelet, pods";
  return std::string("CRI-O, kubelet, all pods") +
         (machine.control_plane ? " including etcd and the control plane" : "");
}

bool RuntimeUpgrade::runs_on(const Json& node) const {
  const auto running = version_of(runtime, node);
  return running && (runtime == kCrio ? running->minor == version.minor : *running >= version);
}

std::vector<std::string> RuntimeUpgrade::command(const std::string& directory) const {
  return {"bash", directory + "/upgrade-runtime.sh", runtime,
          fmt::format("{}.{}", version.major, version.minor)};
}

std::string RuntimeUpgrade::request() const {
  return fmt::format("{}:{}.{}", runtime, version.major, version.minor);
}

bool ignores_pinned_images(const Json& node) {
  const auto version = version_of(kContainerd, node);
  return version && version->major == 1 &&
         *version < (version->minor == 7 ? Version{1, 7, 10} : Version{1, 6, 25});
}

std::optional<Version> oldest_containerd(const MachinesFile& file) {
  if (!does(file.version(), Trait::needs_containerd_2)) return file.containerd_version;
  return std::max(file.containerd_version.value_or(Version()), Version{2, 0, 0});
}

std::vector<RuntimeUpgrade> runtime_upgrades(const MachinesFile& file, const SeenMachine& machine,
                                             const Json& node, std::span<const Version> kubelets) {
  if (machine.keeps_runtime) return {};
  const bool is_open = machine.facts->has_open_runtime_upgrade;
  std::vector<RuntimeUpgrade> upgrades;
  if (const auto crio = version_of(kCrio, node); crio && file.install_packages)
    for (const auto& kubelet : kubelets)
      if (crio->minor < kubelet.minor || (is_open && crio->minor == kubelet.minor))
        upgrades.push_back({kCrio, kubelet, kubelet.text()});
  const auto containerd = version_of(kContainerd, node), oldest = oldest_containerd(file);
  if (containerd && oldest && *containerd < *oldest)
    upgrades.push_back(
        {kContainerd, *oldest, kubelets.empty() ? file.version() : kubelets.front().text()});
  return upgrades;
}

std::optional<RuntimeUpgrade> runtime_rollback(const MachinesFile& file, const SeenMachine& machine,
                                               const Json& node, const Version& kubelet) {
  const auto crio = version_of(kCrio, node);
  if (!crio || !file.install_packages || machine.keeps_runtime ||
      (crio->minor <= kubelet.minor && !machine.facts->has_open_runtime_upgrade))
    return std::nullopt;
  return RuntimeUpgrade{kCrio, kubelet, kubelet.text()};
}

std::optional<RuntimeUpgrade> return_to_crio_of(const Json& node) {
  const auto crio = version_of(kCrio, node);
  if (!crio || *crio == Version()) return std::nullopt;
  return RuntimeUpgrade{kCrio, *crio, running_kubelet(node)};
}

}  // namespace kcluster
