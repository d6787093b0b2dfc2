#include "plan/reconfigure/settings.h"

#include <algorithm>

#include "base/error.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/warnings.h"
#include "base/yaml.h"
#include "config/load.h"
#include "config/print.h"
#include "plan/components.h"
#include "plan/encryption.h"

namespace kcluster {
namespace {

struct FixedSetting {
  std::string_view key;  ///< a trailing * matches anything
  const char *why, *instead;
};

constexpr const char* kNewCluster = "create a new cluster and move the workloads";
constexpr const char* kRejoin = "replace the nodes one by one with nodes that have the new value";
constexpr const char* kServices =
    "existing Services and the API server's certificate use this range";
constexpr const char* kAddRange =
    "add a range with a ServiceCIDR object; see `kubectl explain servicecidr`";
constexpr const char* kDomain = "pods and service account tokens contain it";
constexpr const char* kRewrite =
    "serve a second domain with a rewrite rule: kubectl -n kube-system edit configmap coredns";
constexpr const char* kData = "etcd would start without its data";
constexpr const char* kMoveData =
    "stop etcd, move the data, edit its manifest, then run `kcluster reconfigure adopt`";
constexpr const char* kPerNode = "it differs from node to node";
constexpr const char* kAddress = "run `kcluster reconfigure address` on the node";
constexpr const char* kAddon = "it only says whether init and upgrades manage the addon";
constexpr const char* kEditAddon =
    "add or delete the addon, then: kubectl -n kube-system edit configmap kubeadm-config";

constexpr FixedSetting kFixed[] = {
    {"kubernetesVersion", "a new version needs an upgrade's checks and backup",
     "run `kcluster upgrade apply VERSION`, or remove the key from the file"},
    {"controlPlaneEndpoint", "every kubeconfig contains it",
     "run `kcluster reconfigure endpoint HOST:PORT`"},
    {"certificatesDir", "every node keeps its keys there",
     "mount the other directory at this path"},
    {"networking.serviceSubnet", kServices, kAddRange},
    {"apiServer.extraArgs.service-cluster-ip-range", kServices, kAddRange},
    {"networking.dnsDomain", kDomain, kRewrite},
    {"kubelet.clusterDomain", kDomain, kRewrite},
    {"kubelet.cgroupDriver", "running pods cannot change their cgroups", kRejoin},
    {"kubelet.staticPodPath", "the control plane's manifests are there",
     "put further static pods into the same directory"},
    {"dns.disabled", kAddon, kEditAddon},
    {"proxy.disabled", kAddon, kEditAddon},
    {"apiServer.extraArgs.advertise-address", kPerNode, kAddress},
    {"apiServer.extraArgs.secure-port", "every kubeconfig contains it",
     "put a load balancer on the new port, then run `kcluster reconfigure endpoint HOST:PORT`"},
    {"apiServer.extraArgs.encryption-provider-config", "stored Secrets may become unreadable",
     "run `kcluster encryption enable`, `rotate` or `disable`"},
    {"apiServer.extraArgs.etcd-prefix", "the cluster would look empty", kNewCluster},
    {"etcd.local.dataDir", kData, kMoveData},
    {"etcd.local.extraArgs.data-dir", kData, kMoveData},
    {"etcd.local.extraArgs.wal-dir", kData, kMoveData},
    {"etcd.local.extraArgs.force-new-cluster", "it would split etcd",
     "to recover a lost quorum: kcluster etcd restore"},
    {"etcd.local.extraArgs.name", kPerNode, kRejoin},
    {"etcd.local.extraArgs.initial-cluster*", kPerNode, kRejoin},
    {"etcd.local.extraArgs.initial-advertise-peer-urls", kPerNode, kAddress},
    {"etcd.local.extraArgs.advertise-client-urls", kPerNode, kAddress},
    {"etcd.local.extraArgs.listen-peer-urls", kPerNode, kAddress},
    {"etcd.local.extraArgs.listen-client-urls", kPerNode, kAddress},
};

const FixedSetting* find_fixed(std::string_view key) {
  for (const auto& row : kFixed)
    if (row.key.ends_with('*') ? key.starts_with(row.key.substr(0, row.key.size() - 1))
                               : key == row.key)
      return &row;
  return nullptr;
}

Finding refusal(const std::string& key, const std::string& why, const std::string& instead) {
  return {Finding::Weight::error, key, "", why, instead};
}

ClusterConfiguration cluster_of(const Json& settings) {
  return load_stored_cluster(write_yaml(cluster_document(settings)), "the configuration");
}

/// A pod range may grow: nodes keep the parts they were given. It may not take in addresses that
/// have another use, but it keeps those that it has.
void check_pod_ranges(const Subnets& before, const Subnets& after, const Subnets& services,
                      std::span<const std::string> addresses, std::vector<Finding>& refused) {
  constexpr const char* kKey = "networking.podSubnet";
  const auto ranges = after.value().value_or(std::vector<Cidr>{});
  const auto old_ranges = before.value().value_or(std::vector<Cidr>{});
  for (const auto& old : old_ranges) {
    const auto covers = [&](const Cidr& range) {
      return range.prefix <= old.prefix && range.contains(old.network);
    };
    if (std::ranges::none_of(ranges, covers))
      refused.push_back(refusal(kKey, "nodes keep their parts of " + old.text(),
                                "choose a larger range that contains it"));
  }
  for (const auto& range : ranges) {
    const auto takes_in = [&](const Cidr& other) {
      const auto had_it = [&](const Cidr& old) { return old.overlaps(other); };
      return range.overlaps(other) && std::ranges::none_of(old_ranges, had_it);
    };
    for (const auto& address : addresses)
      if (const auto ip = parse_ip(address); ip && takes_in({*ip, ip->bits()}))
        refused.push_back(refusal(kKey, range.text() + " overlaps the node address " + address,
                                  "choose a range outside the nodes' network"));
    for (const auto& service : services.value().value_or(std::vector<Cidr>{}))
      if (takes_in(service))
        refused.push_back(refusal(kKey,
                                  range.text() + " overlaps the service subnet " + service.text(),
                                  "choose a range outside that subnet"));
  }
}

void keep_managed(const ClusterConfiguration& stored, ClusterConfiguration& wanted) {
  if (wanted.kubernetes_version.empty() ||
      wanted.kubernetes_version.value() == stored.kubernetes_version.value())
    wanted.kubernetes_version = stored.kubernetes_version;
  // init stores the endpoint with its port
  if (wanted.control_plane_endpoint.empty() ||
      wanted.control_plane_endpoint == split_host_port(stored.control_plane_endpoint).host)
    wanted.control_plane_endpoint = stored.control_plane_endpoint;
  if (secrets_are_encrypted(stored)) encrypt_secrets(wanted);
}

void apply_file(const SettingsRequest& request, Config& config, const Tell& sink) {
  tell_warnings(sink, check_configuration(request.file, request.file_name));
  bool used = false;
  for (const auto& document : read_yaml(request.file, request.file_name)) {
    const auto kind = string_in(document.root, "/kind");
    if (kind == "ClusterConfiguration") {
      auto wanted = load_stored_cluster(write_yaml(document.root), request.file_name);
      keep_managed(config.cluster, wanted);
      config.cluster = wanted;
    } else if (kind == "KubeletConfiguration") {
      config.kubelet = document.root;
    } else if (kind == "KubeProxyConfiguration") {
      config.proxy = document.root;
    } else {
      continue;
    }
    used = true;
  }
  if (!used)
    throw Error(
        request.file_name +
            " has no ClusterConfiguration, KubeletConfiguration or KubeProxyConfiguration",
        "start from the stored one: kubectl -n kube-system get configmap kubeadm-config -o yaml",
        Exit::usage);
}

void copy_named(const std::string& name, const Json& source, Json& target) {
  Json items = Json::array();
  for (const auto& each : target)
    if (string_in(each, "/name") != name) items.push_back(each);
  for (const auto& each : source)
    if (string_in(each, "/name") == name) items.push_back(each);
  target = items;
}

}  // namespace

Json settings_of(const Config& config) {
  auto settings = cluster_configuration_json(config.cluster);
  settings[kKubeletSettings] = complete_kubelet(config);
  if (config.proxy_given) settings[kProxySettings] = complete_proxy(config);
  return settings;
}

Config node_config(const Json& settings, const JoinConfiguration& member) {
  Config config;
  config.init.node = member.node;
  if (member.control_plane) config.init.local_api = member.control_plane->local_api;
  config.cluster = cluster_of(settings);
  config.kubelet = settings.value(kKubeletSettings, Json::object());
  config.proxy = settings.value(kProxySettings, Json::object());
  config.proxy_given = settings.contains(kProxySettings);
  return config;
}

Json requested_settings(const Json& stored, const SettingsRequest& request,
                        const JoinConfiguration& member, const Tell& sink) {
  auto config = node_config(stored, member);
  const auto pods_before = config.cluster.networking.pod_subnet.text();
  if (!request.file_name.empty()) apply_file(request, config, sink);
  auto settings = settings_of(config);
  for (const auto& assignment : request.set) set_setting(settings, assignment);
  for (const auto& key : request.unset) unset_setting(settings, key);
  if (settings.contains(kProxySettings) && !config.proxy_given)
    throw Error("this cluster has no kube-proxy to configure", "remove the kubeProxy settings",
                Exit::usage);
  check_settings(settings, stored);
  config = node_config(settings, member);
  config.proxy_given = stored.contains(kProxySettings);
  auto& sans = config.cluster.api_server.cert_sans;
  for (auto& name : sans) name = lower(name);  // as init does
  for (const auto& name : request.extra_sans)
    if (std::ranges::count(sans, lower(name)) == 0) sans.push_back(lower(name));
  if (string_in(config.proxy, "/clusterCIDR") == pods_before) config.proxy.erase("clusterCIDR");
  settings = settings_of(config);
  check_settings(settings, stored);
  return setting_changes(stored, settings).empty() ? stored : settings;
}

std::vector<SettingChange> setting_changes(const Json& before, const Json& after) {
  auto from = flat_settings(before), to = flat_settings(after);
  for (const auto& entry : to) from.try_emplace(entry.first);
  std::vector<SettingChange> changes;
  for (const auto& [key, value] : from)
    if (value != to[key]) changes.push_back({key, value, to[key]});
  return changes;
}

void copy_setting(const std::string& key, const Json& source, Json& target) {
  if (source.contains(key)) {
    target[key] = source[key];
    return;
  }
  if (target.contains(key)) {
    target.erase(key);
    return;
  }
  const auto dot = key.find('.');
  const auto name = key.substr(0, dot);
  if (dot == key.npos || (!source.contains(name) && !target.contains(name))) return;
  const auto below = source.contains(name) ? source[name] : Json();
  if (below.is_array() || target[name].is_array())
    copy_named(key.substr(dot + 1), below, target[name]);
  else
    copy_setting(key.substr(dot + 1), below, target[name]);
}

Json settings_in_effect(const Json& stored, const Json& running, const Json& wanted) {
  auto asked = flat_settings(wanted);
  auto settings = running;
  for (const auto& [key, in_store, in_use] : setting_changes(stored, running)) {
    const bool never_arrived =
        (in_use.is_null() || key == "apiServer.certSANs") && !find_fixed(key);
    if (asked[key] == in_store && !never_arrived) copy_setting(key, stored, settings);
  }
  return settings;
}

bool is_fixed_flag(const std::string& component, const std::string& flag) {
  return (component == "etcd" && find_fixed("etcd.local.extraArgs." + flag)) ||
         (component == "kube-apiserver" && find_fixed("apiServer.extraArgs." + flag));
}

void refuse_fixed_settings(const Json& before, const Json& after,
                           std::span<const std::string> addresses) {
  const auto from = cluster_of(before), to = cluster_of(after);
  const bool topology = from.external_etcd.has_value() != to.external_etcd.has_value();
  std::vector<Finding> refused;
  if (topology)
    refused.push_back(
        refusal("etcd", "the data does not move between local and external etcd",
                "take a backup (`kcluster etcd backup`) and restore it into a new cluster"));
  for (const auto& change : setting_changes(before, after))
    if (const auto* row = find_fixed(change.key);
        row && !(topology && change.key.starts_with("etcd.")))
      refused.push_back(refusal(change.key, row->why, row->instead));
  if (from.networking.pod_subnet != to.networking.pod_subnet)
    check_pod_ranges(from.networking.pod_subnet, to.networking.pod_subnet,
                     to.networking.service_subnet, addresses, refused);
  if (refused.empty()) return;
  Error error("these settings cannot be changed in this way; nothing was changed", "", Exit::usage);
  error.findings = std::move(refused);
  throw error;
}

bool affects_node(const SettingChange& change, NodeRole role) {
  const auto part = change.key.substr(0, change.key.find('.'));
  return role == NodeRole::worker ? part == kKubeletSettings
                                  : part != kProxySettings && part != "dns";
}

bool affects_node(const Json& before, const Json& after, NodeRole role) {
  return std::ranges::any_of(setting_changes(before, after), [role](const SettingChange& change) {
    return affects_node(change, role);
  });
}

}  // namespace kcluster
