#include <optional>
#include <string>
#include <vector>

#include "base/json_in.h"
#include "kubernetes/image_name.h"
#include "manifest/pod_items.h"
#include "manifest/static_pod.h"
#include "node/certs/authority.h"
#include "node/etcd/identity.h"
#include "phases/reconfigure/configure.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/plan/change.h"
#include "pki/subject.h"
#include "plan/certs/certificates.h"
#include "plan/images.h"
#include "plan/pods/manual_changes.h"
#include "plan/pods/mounts.h"
#include "plan/pods/static_pod.h"
#include "plan/reconfigure/settings.h"

namespace kcluster {
namespace {

using ItemKind = ManualChange::Kind;

template <class Named>
void erase_named(std::vector<Named>& list, const std::string& name) {
  std::erase_if(list, [&](const Named& each) { return each.name == name; });
}

/// extraVolumes has host paths that are mounted once and whole.
std::optional<HostPathMount> as_extra_volume(const PodItem& item) {
  const HostPathMount mount{item.name, string_in(item.value, "/volume/hostPath/path"),
                            string_in(item.value, "/mounts/0/mountPath"),
                            string_in(item.value, "/volume/hostPath/type"),
                            value_in(item.value, "/mounts/0/readOnly") == true};
  const auto& mounts = list_in(item.value, "/mounts");
  if (mount.host_path.empty() || mounts.size() != 1 ||
      mounts[0].size() != (mount.read_only ? 2U : 1U))
    return std::nullopt;
  return mount;
}

void adopt_item(const PodItem& item, ControlPlaneComponent& extras) {
  if (item.kind == ItemKind::flag) {
    erase_named(extras.extra_args, item.name);
    for (const auto& value : item.value) extras.extra_args.push_back({item.name, value});
  } else if (item.kind == ItemKind::environment) {
    erase_named(extras.extra_envs, item.name);
    if (!item.value.is_null())
      extras.extra_envs.emplace_back(EnvVar{item.name, item.value}).spec["name"] = item.name;
  } else if (item.kind == ItemKind::volume) {
    erase_named(extras.extra_volumes, item.name);
    if (const auto mount = as_extra_volume(item)) extras.extra_volumes.push_back(*mount);
  }
}

bool suits_every_node(const std::string& component, const PodItem& item, const Config& config) {
  const auto rule = change_row(component, item.kind, item.name).rule;
  const auto text = item.value.dump();
  return rule != ChangeRule::identity && rule != ChangeRule::made &&
         !(component == "etcd" && is_fixed_flag(component, item.name)) &&
         replace_address(text, config.init.local_api.advertise_address, "") == text;
}

void adopt_extras(const std::string& component, const Json& generated, const Config& config,
                  const Files& files, ControlPlaneComponent& extras) {
  const auto pod = read_pod(files, component);
  if (pod.is_null()) return;
  auto here = pod_items(pod, component);
  if (!item_value(here, ItemKind::other, whole_command).is_null()) return;
  const auto configured = pod_items(generated, component);
  for (const auto& item : configured)
    if (item_value(here, item.kind, item.name).is_null())
      here.push_back({item.kind, item.name, nullptr});
  for (const auto& item : here)
    if (item.value != item_value(configured, item.kind, item.name) &&
        suits_every_node(component, item, config))
      adopt_item(item, extras);
}

std::string image_of(const std::string& component, const Files& files) {
  return without_digest(pod_image(read_pod(files, component), component));
}

/// "" unless the image is named after its component, as imageRepository assumes.
std::string registry_of(const std::string& component, const Files& files) {
  const auto image = image_of(component, files);
  const auto name = image.rfind("/" + component + ":");
  return name == image.npos ? "" : image.substr(0, name);
}

void adopt_registry(ClusterConfiguration& cluster, const Files& files) {
  const auto registry = registry_of("kube-apiserver", files);
  if (!registry.empty() && registry == registry_of("kube-controller-manager", files) &&
      registry == registry_of("kube-scheduler", files))
    cluster.image_repository = registry;
}

/// The image's tag is not adopted: it would keep upgrades from upgrading etcd.
void adopt_etcd(const Json& generated, Config& config, const Files& files) {
  auto& etcd = config.cluster.local_etcd;
  ControlPlaneComponent extras{etcd.extra_args, {}, etcd.extra_envs};
  adopt_extras("etcd", generated, config, files, extras);
  etcd.extra_args = extras.extra_args;
  etcd.extra_envs = extras.extra_envs;
  if (const auto data = etcd_data_folder(files.read(manifest_path("etcd")).value_or(""));
      !data.empty())
    etcd.data_dir = data;
  const auto registry = registry_of("etcd", files);
  if (!registry.empty() && !etcd_image(config.cluster).starts_with(registry + "/etcd:"))
    etcd.image_repository = registry;
}

}  // namespace

Config adopted(Config config, const Surroundings& around, const Files& files) {
  const auto generated = generated_pods(config, around);
  auto& cluster = config.cluster;
  const std::pair<const char*, ControlPlaneComponent*> components[] = {
      {"kube-apiserver", &cluster.api_server},
      {"kube-controller-manager", &cluster.controller_manager},
      {"kube-scheduler", &cluster.scheduler}};
  for (const auto& [name, extras] : components)
    adopt_extras(name, generated.at(name), config, files, *extras);
  adopt_registry(cluster, files);
  if (!cluster.external_etcd) adopt_etcd(generated.at("etcd"), config, files);

  const auto server = plan_certificates(config).row("apiserver");
  if (const auto chain = read_certificates(files, server.certificate))
    for (const auto& name : missing_sans(server.sans, chain->front().sans()))
      cluster.api_server.cert_sans.push_back(name);
  return config;
}

}  // namespace kcluster
