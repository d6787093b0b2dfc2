#include "kubernetes/pod_networks.h"

#include <fmt/format.h>

#include <algorithm>

namespace kcluster {
namespace {

struct CniFile {
  std::string_view name, network;
};
constexpr CniFile kCniFiles[] = {
    {"05-cilium.conf", "Cilium"},
    {"05-cilium.conflist", "Cilium"},
    {"10-antrea.conflist", "Antrea"},
    {cni::calico_file, "Calico"},
    {"10-canal.conflist", "Canal"},
    {cni::flannel_file, "flannel"},
    {cni::bridge_file, "kcluster's bridge"},
    {"10-kuberouter.conflist", "kube-router"},
    {"10-weave.conflist", "Weave"},
};

constexpr std::string_view kInterfacePrefixes[] = {
    "lo",  "cni",   "flannel", "cali",  "tunl0",  "vxlan.", "vxlan-v6.", "wireguard.",  "cilium",
    "lxc", "kube-", "veth",    "weave", "antrea", "ovn",    "kcluster",  "nodelocaldns"};

constexpr NetworkAgent kNetworkAgents[] = {
    {"calico-node", "calico"}, {"kube-flannel-ds", "flannel", false},
    {"canal", "canal"},        {"cilium", "cilium"},
    {"weave-net", "weave"},    {"antrea-agent", "antrea"},
};

struct CalicoRelease {
  unsigned minor, kubernetes;
};
// From Calico's system requirements. A row also stands for the releases before it.
constexpr CalicoRelease kEarlierCalicos[] = {{26, 28}, {27, 29}, {28, 30}};

/// Calico's operator. Up to v3.29 its file has the definitions too.
constexpr NetworkRelease calico(std::string_view version, unsigned oldest, unsigned newest,
                                std::string_view operator_sum, std::string_view resources_sum,
                                std::string_view definitions_sum = {}) {
  return {"calico",
          "Calico",
          version,
          oldest,
          newest,
          "https://raw.githubusercontent.com/projectcalico/calico/{}/manifests/",
          "calico-system",
          {"tigera-operator.yaml", operator_sum},
          {"custom-resources.yaml", resources_sum},
          {definitions_sum.empty() ? "" : "operator-crds.yaml", definitions_sum}};
}

// Users name these releases in their files, so no row is ever changed or removed.
constexpr NetworkRelease kCalicos[] = {
    calico("v3.29.7", 29, 32, "a571ef21476c026618a7c7b092a3ab1744ec191e02492655d8c1468ac08f25f2",
           "4043b5053798754892df9a994324aa45c4296ae6c2d7d2d7a4f91971acab5032"),
    calico("v3.30.7", 31, 35, "bcc9f89c1847ee5237c29c1b7e4a67c86296cb0139619093df6ca98ec14abf18",
           "f7cd142773609fc7f830b96d8f29bd1b5f05cdc5293324992d8524b54c09c717",
           "53b2e2791915809db8016b72d4ceac9d1dd529d053984eb203c06b94c6639ee3"),
    calico("v3.31.7", 32, 35, "092c10b3d0cb73617aca51367ca59755348f4647e6d2e63fa4e5b81266203214",
           "4fb598a7fce1ad1f8bbfb9004f5efcdb835082e92e06323cb7b8ce60260ed891",
           "380414d5756e9a1af29ddb1ad70cada07aa344ae7a2680ba7355248621f8adbf"),
    calico("v3.32.1", 34, 36, "f18e073794207d372606bc3ea6f8fd73972f86d6828f4ba666dfe0d4aa8ab07f",
           "4fb598a7fce1ad1f8bbfb9004f5efcdb835082e92e06323cb7b8ce60260ed891",
           "192f8b2d934ef24b62e86b7e1a6e1762d1c8af26a916f78057bc13fa5ed60f71"),
    calico("v3.32.4", 34, 36, "f0b81283d3900bce30ffb9fb9ff068e2c9f72da66ae6ba50411271637b8d852f",
           "4fb598a7fce1ad1f8bbfb9004f5efcdb835082e92e06323cb7b8ce60260ed891",
           "fdbd28647e516b895e36c4360467593e9b3d730e3fce1a855d203a0b8d9a281c"),
    calico("v3.33.1", 35, 37, "45b60c303e2f00c94bf742fe198a83c435157cd7be3e064cae153afae6d54694",
           "4fb598a7fce1ad1f8bbfb9004f5efcdb835082e92e06323cb7b8ce60260ed891",
           "bf24f4d32cbbfe2f8c418e88bcbe5699917c5aaa2e91161747a186e0731a74ba"),
};
constexpr NetworkRelease kFlannels[] = {
    {"flannel",
     "flannel",
     "v0.28.9",
     0,
     0,
     "https://raw.githubusercontent.com/flannel-io/flannel/{}/Documentation/",
     "kube-flannel",
     {"kube-flannel.yml", "e875824be2f552b45711dbda91af81b17eb961d00025d914d9fef18fad8f09c0"}},
};
constexpr NetworkRelease kAddons[] = {
    {"metrics-server", "metrics-server", "v0.8.1", 31, 0, "", "kube-system"},
    {"local-path",
     "local-path",
     "v0.0.37",
     0,
     0,
     "https://raw.githubusercontent.com/rancher/local-path-provisioner/{}/deploy/",
     "local-path-storage",
     {"local-path-storage.yaml",
      "9781b39c24f3f651bd6d6e41b561e04e4904bbdb6d4f8c7a6009df3a702dcd65"}},
    {"metallb",
     "MetalLB",
     "v0.16.2",
     0,
     0,
     "https://raw.githubusercontent.com/metallb/metallb/{}/config/manifests/",
     "metallb-system",
     {"metallb-native.yaml", "e5f7c268f114c446dc60aaad71b7cabf861f637743e033e354d7d48592807c6d"}},
};

/// From v3.33 on, most of Calico's programs share the image calico/calico.
bool has_shared_image(const NetworkRelease& release) {
  return Version::parse(release.version) >= Version{3, 33, 0};
}

}  // namespace

std::span<const NetworkAgent> network_agents() { return kNetworkAgents; }

const NetworkAgent* find_network_agent(std::string_view daemon_set) {
  const auto* found = std::ranges::find(kNetworkAgents, daemon_set, &NetworkAgent::daemon_set);
  return found == std::end(kNetworkAgents) ? nullptr : found;
}

const NetworkRelease* named_addon(std::string_view name) {
  const auto* found = std::ranges::find(kAddons, name, &NetworkRelease::network);
  return found == std::end(kAddons) ? nullptr : found;
}

std::string set_tunnel_offload(std::string_view network, bool offload) {
  return fmt::format(
      "set `tunnelChecksumOffload: {1}` in the file of `apply`, or run on a control plane "
      "`kcluster init phase pod-network --pod-network {0} --tunnel-checksum-offload={1}`",
      network, offload);
}

std::string NetworkRelease::url_of(const File& file) const {
  return fmt::format(fmt::runtime(directory), version).append(file.name);
}

/// The operator has moved from docker.io to quay.io in patch releases. Both have the same images.
std::vector<std::string> NetworkRelease::operator_images() const {
  if (network != "calico") return {};
  const auto minor = Version::parse(version).value().minor;
  std::vector<std::string> images;
  const auto add = [&](std::initializer_list<const char*> components) {
    for (const auto* component : components) {
      images.push_back(fmt::format("quay.io/calico/{}:{}", component, version));
      if (minor < 31) images.push_back(fmt::format("docker.io/calico/{}:{}", component, version));
    }
  };
  if (has_shared_image(*this)) {
    add({"calico", "node", "third-party-cni-plugins", "whisker"});
    return images;
  }
  add({"node", "cni", "typha", "kube-controllers", "apiserver", "csi", "node-driver-registrar",
       "pod2daemon-flexvol"});
  if (minor >= 30) add({"goldmane", "whisker", "whisker-backend"});
  return images;
}

std::vector<std::string> NetworkRelease::node_images() const {
  if (network != "calico") return {};
  const auto components = has_shared_image(*this)
                              ? std::vector{"calico", "node", "third-party-cni-plugins"}
                              : std::vector{"node", "cni", "typha", "pod2daemon-flexvol"};
  std::vector<std::string> images;
  for (const auto* component : components)
    images.push_back(fmt::format("quay.io/calico/{}:{}", component, version));
  return images;
}

std::span<const NetworkRelease> releases_of(std::string_view network) {
  if (network == "calico") return kCalicos;
  if (network == "flannel") return kFlannels;
  return {};
}

const NetworkRelease* fitting_release(std::string_view network, unsigned minor) {
  const NetworkRelease* found = nullptr;
  for (const auto& release : releases_of(network))
    if (release.oldest <= minor) found = &release;
  return found;
}

std::optional<unsigned> newest_minor_for_calico(const Version& running) {
  if (running.major != 3) return std::nullopt;
  for (const auto& row : kEarlierCalicos)
    if (running.minor <= row.minor) return row.kubernetes;
  for (const auto& release : kCalicos)
    if (running.minor <= Version::parse(release.version).value().minor) return release.newest;
  return std::nullopt;
}

std::string_view network_of_cni_file(std::string_view name) {
  const auto* found = std::ranges::find(kCniFiles, name, &CniFile::name);
  return found == std::end(kCniFiles) ? "" : found->network;
}

bool is_pod_interface(std::string_view name) {
  return std::ranges::any_of(kInterfacePrefixes,
                             [&](std::string_view prefix) { return name.starts_with(prefix); });
}

bool is_package_placeholder(std::string_view name) {
  return name == ".kubelet-keep" || name == ".kubernetes-cni-keep";
}

}  // namespace kcluster
