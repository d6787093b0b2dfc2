#include "phases/init/inherit.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/program.h"
#include "base/yaml.h"
#include "config/join.h"
#include "host/memory_files.h"
#include "kube/kubeconfig.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "manifest/static_pod.h"
#include "node/cluster_objects.h"
#include "node/last_patches.h"
#include "node/rebuild_configuration.h"
#include "observe/etcd.h"
#include "observe/node.h"
#include "observe/surroundings.h"
#include "phases/reconfigure/configure.h"
#include "phases/reconfigure/draft.h"
#include "plan/components.h"
#include "plan/encryption.h"
#include "snapshot/stored_object.h"
#include "workflow/journal.h"

namespace kcluster {
namespace {

constexpr std::chrono::seconds kPatience{3};  // it is often run because the control plane is down
constexpr std::size_t kLargestObject = 1 << 20;

/// The documents in the ConfigMaps of kube-system.
class Stored {
 public:
  explicit Stored(const Ports& ports) : ports_(ports) {
    use_api_ = use_etcd_ = ports.system.active("kubelet") || ports.system.active("containerd") ||
                           ports.system.active("crio");
  }

  /// "": there is none, or nobody answers.
  std::string text(const std::string& map, const std::string& key) {
    Attempt<std::string> read;
    if (use_api_) read = attempt([&] { return from_api(map, key); });
    use_api_ = read.value.has_value();
    if (!read && use_etcd_) read = attempt([&] { return from_etcd(map, key); });
    use_etcd_ = read.value.has_value();
    return read.value.value_or("");
  }

 private:
  std::string from_api(const std::string& map, const std::string& key) const {
    auto peer = endpoint(read_kubeconfig(paths::admin_conf, ports_.files));
    peer.timeout = kPatience;
    const auto found = Client(ports_.http(peer)).get(system_config_map(map));
    return string_in(found.value_or(Json()), "/data/" + key);
  }

  std::string from_etcd(const std::string& map, const std::string& key) const {
    auto access =
        etcd_access(required(observe_etcd(ports_.files), "this node has no etcd"), ports_.files);
    access.timeout = kPatience;
    const auto name = "/registry/configmaps/kube-system/" + map;
    for (const auto& head : ports_.etcd(access)->heads({name}, kLargestObject).heads)
      if (head.key == name) return stored_config_map_data(head.value, key).value_or("");
    return {};
  }

  const Ports& ports_;
  bool use_api_, use_etcd_;
};

Json mapping_in(const std::string& text) {
  const auto read = attempt([&] { return first_mapping(text, "it").value_or(Json::object()); });
  return read.value.value_or(Json::object());
}

/// Without what only suits this node.
Json kubelet_settings_here(const Files& files) {
  auto settings = mapping_in(files.read(paths::kubelet_config).value_or(""));
  settings.erase("containerRuntimeEndpoint");
  if (string_in(settings, "/resolvConf") == "/run/systemd/resolve/resolv.conf")
    settings.erase("resolvConf");
  return settings;
}

/// A document that says no more than the defaults is not the user's: upgrades may make it anew.
void set_components(const Json& kubelet, const Json& proxy, Config& config) {
  auto given = config;
  given.kubelet = kubelet;
  given.proxy = proxy;
  config.kubelet_given = complete_kubelet(given) != complete_kubelet(config);
  config.proxy_given = complete_proxy(given) != complete_proxy(config);
  if (config.kubelet_given) config.kubelet = kubelet;
  if (config.proxy_given) config.proxy = proxy;
}

/// What init was told, for the settings that no file shows.
void read_init_journal(const Files& files, Config& config) {
  const auto cluster = attempt([&] {
    return load_stored_cluster(
        write_yaml(required(read_journal(files), "init has left no journal").wishes.at("cluster")),
        "it");
  });
  if (cluster) config.cluster = *cluster;
}

/// Manifests are recreated because they are broken, so their flags are no settings to keep.
void rebuild(const std::string& phase, const Ports& ports, Config& config) {
  read_init_journal(ports.files, config);
  read_node_settings(ports.files, config);
  read_cluster_settings(ports.files, config);
  MemoryFiles sound(&ports.files);
  for (const std::string pod : kControlPlanePods) {
    const auto own =
        pod == "etcd" ? "etcd/local" : "control-plane/" + pod.substr(pod.find('-') + 1);
    const bool recreated = own.starts_with(phase) || phase == own.substr(0, own.find('/')) + "/all";
    if (recreated || !attempt([&] { return read_pod(sound, pod); }))
      sound.remove(manifest_path(pod));
  }
  const auto whole = attempt([&] {
    return adopted(config, observe_surroundings(config, ports.files, ports.system, {}), sound);
  });
  if (whole) config = *whole;
  if (!sound.look(manifest_path("kube-apiserver")) && ports.files.look(paths::encryption_config))
    attempt([&] { encrypt_secrets(config.cluster); });  // unless it names another file
}

/// A node that an upgrade has not reached yet keeps its version, but does not store it.
void read_stored(const std::string& text, const std::string& phase, const Files& files,
                 Config& config) {
  config.cluster = load_stored_cluster(text, "ConfigMap kube-system/kubeadm-config");
  const auto version = config.cluster.kubernetes_version;
  read_node_settings(files, config);
  if (phase.starts_with("upload-config")) config.cluster.kubernetes_version = version;
}

/// An advertised address that the node does not have is its previous one, or that of a NAT router.
/// Behind a router etcd cannot listen on it, so the configuration tells etcd otherwise.
void drop_previous_address(const Ports& ports, Config& config) {
  auto& address = config.init.local_api.advertise_address;
  const auto own = ports.system.facts().addresses;
  if (address.empty() || std::ranges::count(own, address, &Facts::Address::ip) > 0 ||
      config.cluster.external_etcd ||
      std::ranges::count(config.cluster.local_etcd.extra_args, "listen-client-urls", &Arg::name) >
          0)
    return;
  tell(ports.tell, {Event::Kind::notice, "advertise address",
                    "this node no longer has " + address + ", so its default address is used"});
  address.clear();
}

}  // namespace

bool has_run_as_control_plane(const Files& files) {
  const auto pods = files.list(Path(paths::kubelet) / "pods");
  const auto has_manifest = [&](const char* pod) {
    return files.look(manifest_path(pod)).has_value();
  };
  return pods && !pods->empty() &&
         (std::ranges::any_of(kControlPlanePods, has_manifest) ||
          files.look(paths::scheduler_conf));
}

std::optional<Config> inherited_configuration(const std::string& phase, const Ports& ports) {
  if (phase.empty() || phase == "preflight" || phase == "kubelet-start" || called_as_kubeadm() ||
      !has_run_as_control_plane(ports.files))
    return std::nullopt;
  Stored stored(ports);
  Config config;
  const auto cluster = stored.text(names::kubeadm_config, "ClusterConfiguration");
  if (cluster.empty())
    rebuild(phase, ports, config);
  else
    read_stored(cluster, phase, ports.files, config);
  drop_previous_address(ports, config);
  config.init.node.cri_socket =
      attempt([&] { return kubelet_socket(ports.files); }).value.value_or("");
  if (const auto patches = patches_before(ports.files);
      !patches.empty() && ports.files.look(patches))
    config.init.patches_directory = patches;
  const auto kubelet = stored.text(names::kubelet_config, "kubelet");
  set_components(kubelet.empty() ? kubelet_settings_here(ports.files) : mapping_in(kubelet),
                 mapping_in(stored.text("kube-proxy", "config.conf")), config);
  tell(ports.tell, {Event::Kind::notice, "configuration",
                    cluster.empty() ? "rebuilt from this node's files; to use another one: --config"
                                    : "read from kubeadm-config; to use another one: --config"});
  return config;
}

}  // namespace kcluster
