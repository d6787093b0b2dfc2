#include "kubernetes/pod_networks.h"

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

struct CalicoRelease {
  unsigned minor, kubernetes;
};
// From Calico's system requirements. A row also stands for the releases before it.
constexpr CalicoRelease kCalicoReleases[] = {{26, 28}, {27, 29}, {28, 30}, {29, 32}, {31, 35}};

}  // namespace

std::optional<unsigned> newest_minor_for_calico(const Version& calico) {
  for (const auto& row : kCalicoReleases)
    if (calico.major == 3 && calico.minor <= row.minor) return row.kubernetes;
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
