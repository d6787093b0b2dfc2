#include "phases/reconfigure/running_settings.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "diagnosis/mask.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/image_name.h"
#include "kubernetes/versions.h"
#include "manifest/static_pod.h"
#include "node/api.h"
#include "node/certs/authority.h"
#include "node/cluster_objects.h"
#include "observe/surroundings.h"
#include "phases/reconfigure/configure.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/other_nodes.h"
#include "plan/certs/certificates.h"
#include "plan/components.h"
#include "plan/pods/mounts.h"
#include "plan/pods/plain.h"
#include "plan/pods/shutdown.h"
#include "plan/versions/removals.h"

namespace kcluster {
namespace {

constexpr Millis kNodeResponse{5000};

std::string tag_here(const std::string& component, const Files& files) {
  return image_tag(pod_image(read_pod(files, component), component));
}

/// Further names of the certificate are this node's own.
std::vector<std::string> served_names(const Config& config, const Files& files) {
  auto names = config.cluster.api_server.cert_sans;
  const auto chain =
      read_certificates(files, plan_certificates(config).row("apiserver").certificate);
  if (!chain) return names;
  const auto served = san_list(chain->front().sans());
  std::erase_if(names, [&](const std::string& name) {
    return std::ranges::none_of(served, [&](const std::string& each) {
      return lower(each) == lower(name) || (parse_ip(name) && parse_ip(name) == parse_ip(each));
    });
  });
  return names;
}

/// `base` with what the manifests have beyond it.
Json with_manifests(Config base, const Surroundings& around, const Files& files) {
  const auto stored = base.cluster;
  if (const auto tag = tag_here("kube-apiserver", files); Version::parse(tag))
    base.cluster.kubernetes_version = tag;
  auto config = adopted(base, around, files);
  config.cluster.kubernetes_version = stored.kubernetes_version;
  config.cluster.api_server.cert_sans = served_names(base, files);
  if (const auto tag = tag_here("etcd", files);
      !stored.local_etcd.image_tag.empty() && !tag.empty())
    config.cluster.local_etcd.image_tag = tag;
  return settings_of(config);
}

void take_control_plane(const Config& config, const Surroundings& around, const Files& files,
                        Json& settings) {
  // Compared with the plain configuration, a flag that has its default value is not set.
  const auto plain = with_manifests(without_extras(config), around, files);
  const auto added_by_apply = graceful_shutdown_args();
  for (const auto& change : setting_changes(settings, with_manifests(config, around, files)))
    if (!change.to.is_null() || std::ranges::none_of(added_by_apply, [&](const Arg& each) {
          return change.key == "apiServer.extraArgs." + each.name;
        }))
      copy_setting(change.key, plain, settings);
}

/// Each node gets these from its own surroundings.
bool is_per_node(const SettingChange& change) {
  constexpr const char* kResolved = "/run/systemd/resolve/resolv.conf";
  return change.key == "kubelet.containerRuntimeEndpoint" || change.key == "kubelet.providerID" ||
         change.from == kResolved || change.to == kResolved;
}

void take_kubelet(Config config, const Surroundings& around, const Files& files, Json& settings) {
  const auto file =
      one_mapping(files.read(kubelet_config_file(files)).value_or(""), "the kubelet's");
  if (!file) return;
  config.kubelet = *file;
  const auto written = flat_settings({{kKubeletSettings, *file}});
  const auto overridden = flat_settings({{kKubeletSettings, around.kubelet_overrides}});
  auto here = settings;
  here[kKubeletSettings] = complete_kubelet(config);
  for (const auto& change : setting_changes(settings, here))
    if (!is_per_node(change) && !overridden.contains(change.key) &&
        (change.to.is_null() || written.contains(change.key)))
      copy_setting(change.key, here, settings);
}

/// One that is disabled is the user's, whatever runs under its name.
void take_addons(const Client& api, Json& settings) {
  if (!api.get(kProxyDaemonSet)) settings["proxy"]["disabled"] = true;
  const auto dns = api.get("/apis/apps/v1/namespaces/kube-system/deployments/coredns");
  if (!dns) settings["dns"]["disabled"] = true;
  if (!dns || value_in(settings, "/dns/disabled") == true) return;
  const auto tag = image_tag(string_in(*dns, "/spec/template/spec/containers/0/image"));
  if (!string_in(settings, "/dns/imageTag").empty() && !tag.empty())
    settings["dns"]["imageTag"] = tag;
}

/// A file that cannot be read says nothing.
Json settings_here(const Json& stored, const JoinConfiguration& member, const Ports& ports) {
  const auto config = node_config(stored, member);
  const auto around = observe_surroundings(config, ports.files, ports.system, {});
  auto settings = stored;
  attempt([&] { take_control_plane(config, around, ports.files, settings); });
  attempt([&] { take_kubelet(config, around, ports.files, settings); });
  take_addons(own_client(ports), settings);
  return settings;
}

std::size_t count_refused_later(const Json& settings, const JoinConfiguration& member) {
  const auto config = node_config(settings, member);
  const Version newest{1, newest_known_version().minor, 0};
  return refused_arguments({config.cluster, config.kubelet, config.proxy, ""}, newest).size();
}

/// Why a file should not have that value; "": it may. `after` is `before` with the change.
std::string why_unfit_for_file(const SettingChange& change, const Json& before, const Json& after,
                               const JoinConfiguration& member) {
  if (change.to.is_null()) return {};
  const Json named{{change.key.substr(change.key.rfind('.') + 1), change.to}};
  if (mask_tree(named) != named) return "it may be a secret";
  if (!attempt([&] { check_settings(after, before); }) &&
      attempt([&] { check_settings(before, before); }))
    return "a configuration file cannot have that value";
  if (count_refused_later(after, member) > count_refused_later(before, member))
    return "a later version does not start with it, and the upgrade removes it";
  return {};
}

/// An issuer at this node's own address is no setting of the cluster, and a control plane that
/// joined with the other OIDC flags alone would not start.
bool lacks_oidc_issuer(const SettingChange& change, const Json& here) {
  return change.key.starts_with("apiServer.extraArgs.oidc-") && !change.to.is_null() &&
         !flat_settings(here).contains("apiServer.extraArgs.oidc-issuer-url");
}

}  // namespace

RunningSettings observe_running_settings(const Json& stored, const JoinConfiguration& member,
                                         const Ports& ports) {
  auto endpoint = own_endpoint(ports.files);
  endpoint.timeout = kNodeResponse;
  OtherNodes others(member.node.name, cluster_nodes(own_client(ports)),
                    Client(ports.http(endpoint)), ports.files);
  RunningSettings running{stored};
  const auto here = settings_here(stored, member, ports);
  for (const auto& change : setting_changes(stored, here)) {
    if (others.has_stored_value_here(change)) continue;
    auto next = running.settings;
    copy_setting(change.key, here, next);
    auto why = others.disagreement(change);
    if (why.empty() && lacks_oidc_issuer(change, here))
      why = "it needs --oidc-issuer-url, which the file lacks";
    if (why.empty()) why = why_unfit_for_file(change, running.settings, next, member);
    if (why.empty()) running.settings = next;
    running.stale.push_back({change, why});
  }
  if (const auto version =
          attempt([&] { return Version::parse(tag_here("kube-apiserver", ports.files)); });
      version && *version && others.run_this_version())
    running.version = (*version)->text();
  return running;
}

}  // namespace kcluster
