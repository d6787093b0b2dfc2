#include <algorithm>
#include <sstream>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/firewall.h"
#include "host/swaps.h"
#include "kube/node_network.h"
#include "kubernetes/pod_networks.h"
#include "observe/examine_parts.h"
#include "observe/reset.h"

namespace kcluster {
namespace {

/// Where a full file system stops a node.
constexpr const char* kFolders[] = {"/",
                                    "/var/lib/etcd",
                                    "/var/lib/kubelet",
                                    "/var/lib/containerd",
                                    "/var/lib/containers/storage",
                                    "/var/log",
                                    "/var/log/pods",
                                    "/etc/kubernetes",
                                    "/tmp"};
/// Where the runtimes and distributions keep plugins.
const std::vector<std::string> kPluginFolders{"/opt/cni/bin", "/usr/lib/cni", "/usr/libexec/cni"};

/// Folders of one file system share its inodes; the first stands for them.
bool is_first(const std::vector<Examination::Disk>& disks, const Examination::Disk& disk) {
  const auto first = std::find_if(disks.begin(), disks.end(), [&](const auto& other) {
    return other.space.device == disk.space.device;
  });
  return &*first == &disk;
}

/// df's header, then "TOTAL FREE"; "-" where the file system does not count them.
void count_inodes(const System& system, Examination::Disk& disk) {
  const auto said = attempt([&] {
    return system.ask({"df", "--output=itotal,iavail", disk.path});
  });
  if (!said || said->exit != 0) return;  // no such folder, no such program
  const auto lines = split(said->out, '\n');
  std::istringstream numbers(lines.size() > 1 ? lines[1] : "");
  numbers >> disk.inodes >> disk.free_inodes;
  if (!numbers) disk.inodes = disk.free_inodes = 0;
}

std::optional<bool> setting(const Files& files, const char* path) {
  const auto text = attempt([&] { return files.read(path); });
  if (!text || !*text) return std::nullopt;
  return trim(**text) == "1";
}

/// Of a list of plugins, or of a single one.
std::vector<std::string> plugin_types(const Json& configuration) {
  std::vector<std::string> types;
  for (const auto& plugin : list_in(configuration, "/plugins"))
    types.push_back(string_in(plugin, "/type"));
  if (types.empty()) types.push_back(string_in(configuration, "/type"));
  return types;
}

/// The first of the directories that has the plugin; "": none.
std::string directory_with(const std::string& type, const std::vector<std::string>& directories,
                           const Files& files) {
  for (const auto& directory : directories)
    if (files.look(Path(directory) / type)) return directory;
  return "";
}

}  // namespace

Examination::Kernel examine_kernel(const Files& files) {
  Examination::Kernel kernel;
  if (auto swaps = attempt([&] { return swaps_on(files); })) kernel.swaps = *swaps;
  kernel.ip_forward = setting(files, "/proc/sys/net/ipv4/ip_forward");
  kernel.bridge_filter = setting(files, "/proc/sys/net/bridge/bridge-nf-call-iptables");
  return kernel;
}

bool drops_forwarded_packets(const System& system) {
  const auto rules = read_filter_rules("iptables", system);
  // These accept only their own traffic, established connections and pings.
  constexpr std::string_view kNotForPods[] = {"KUBE-FORWARD", "DOCKER",   "docker0",
                                              "ufw-before",   "ufw-skip", "ufw-user-limit"};
  const auto may_accept_pods = [&](const FilterRule& rule) {
    const auto chain = lower(rule.chain);
    return rule.target == "ACCEPT" && !rule.is_policy() && chain.find("input") == chain.npos &&
           chain.find("output") == chain.npos && std::ranges::none_of(kNotForPods, [&](auto word) {
             return rule.text.find(word) != rule.text.npos;
           });
  };
  return std::ranges::count(rules, "-P FORWARD DROP", &FilterRule::text) > 0 &&
         std::ranges::none_of(rules, may_accept_pods);
}

std::vector<Examination::Disk> examine_disks(const Files& files, const System& system,
                                             Unseen& unseen) {
  std::vector<Examination::Disk> disks;
  std::vector<std::string> folders(std::begin(kFolders), std::end(kFolders));
  const auto etcd =
      attempt([&] { return observe_etcd_pod(files); });  // restored elsewhere, perhaps
  if (etcd && *etcd &&
      std::find(folders.begin(), folders.end(), (*etcd)->data_dir) == folders.end())
    folders.push_back((*etcd)->data_dir);
  for (const auto& folder : folders) {
    const auto space = attempt([&] { return files.space(folder); });
    if (space)
      disks.push_back({folder, *space});
    else
      unseen.push_back(space.why);
  }
  for (auto& disk : disks)
    if (is_first(disks, disk)) count_inodes(system, disk);
  return disks;
}

Examination::Cni examine_cni(const Files& files, const std::vector<std::string>& directories) {
  Examination::Cni cni;
  cni.file_names = cni_configurations(files);
  if (!cni.file_names.empty()) cni.configuration = Path(cni::directory) / cni.file_names.front();
  cni.last_pod_start = last_pod_start(files);
  cni.used = files.look(cni::results).has_value();
  if (cni.configuration.empty()) return cni;
  const auto text = attempt([&] { return files.read(cni.configuration).value_or(""); });
  const auto parsed = parse_json(text.value.value_or(""));
  if (!parsed.is_object()) {
    cni.fault = text ? "it is not a JSON object" : text.why;
    return cni;
  }
  cni.types = plugin_types(parsed);
  for (const auto& type : cni.types) {
    if (type.empty() || type.find('/') != type.npos)
      cni.fault = "a plugin in it has no usable type";
    else if (directory_with(type, directories.empty() ? kPluginFolders : directories, files)
                 .empty())
      cni.missing_plugins.push_back(type);
    cni.bridges = cni.bridges || type == "bridge" || type == "flannel";
  }
  if (!cni.missing_plugins.empty())
    cni.plugins_elsewhere = directory_with(cni.missing_plugins.front(), kPluginFolders, files);
  return cni;
}

}  // namespace kcluster
