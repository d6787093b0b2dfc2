#include "phases/offline/plan/scope.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "kubernetes/image_name.h"
#include "kubernetes/systems.h"
#include "phases/upgrade/plan/path.h"
#include "plan/images.h"
#include "plan/machines/runtime.h"
#include "plan/machines/setup.h"
#include "plan/versions/etcd_step.h"
#include "plan/versions/versions.h"

namespace kcluster {
namespace {

Version running_version(const std::string& text, const Version& target) {
  const auto version = Version::parse(text);
  if (!version || find_minor(*version) == nullptr)
    throw Error("invalid version \"" + text + "\" in --from",
                "use the supported version that the cluster runs now, such as v1.36.8",
                Exit::usage);
  if (*version > target)
    throw Error(fmt::format("--from {} is newer than the file's {}", text, target.text()),
                "set the version to upgrade to as kubernetesVersion in the file", Exit::usage);
  return *version;
}

/// As if each control plane ran the etcd of that version.
void add_path(const Version& from, const MachinesFile& file, BundleScope& scope) {
  const auto& cluster = file.config.cluster;
  UpgradeStart start{from, {}, {}};
  if (const auto etcd = tag_version(target_etcd(cluster, from)); etcd && !cluster.external_etcd)
    for (const auto& machine : file.machines)
      if (machine.control_plane) start.etcd[machine.name] = *etcd;
  for (const auto& step : upgrade_path(start, *cluster.kubernetes_version.value(),
                                       file.intermediate_versions, cluster)) {
    scope.versions.insert(step.version);
    if (!step.etcd_patch) continue;
    auto patched = cluster;
    patched.local_etcd.image_tag = etcd_tag(*step.etcd_patch, target_etcd(cluster, step.version));
    scope.images[stored_image_name(etcd_image(patched))] = step.version.text();
  }
}

void choose_systems(const MachinesFile& file, const BundleExtras& extras,
                    const std::string& own_system, BundleScope& scope) {
  for (const auto* names : {&file.bundle_settings.systems, &extras.systems})
    scope.systems.insert(names->begin(), names->end());
  if (scope.systems.empty() && !find_system(own_system))
    throw Error("this computer runs " + own_system + ", and nothing names the machines' system",
                std::string("list it in bundle.systems; ") + kSystemNames, Exit::usage);
  if (scope.systems.empty()) scope.systems = {own_system};
  for (const auto& name : scope.systems) {
    if (!find_system(name))
      throw Error("invalid system \"" + name + "\" in --system", kSystemNames, Exit::usage);
    scope.architectures.insert(architecture_of(name));
  }
}

std::vector<std::string> requested_packages(const MachinesFile& file, const BundleExtras& extras,
                                            const std::set<Version>& versions) {
  std::set runtimes(extras.runtimes.begin(), extras.runtimes.end());
  const auto& socket = file.config.init.node.cri_socket;
  runtimes.insert(socket.empty() ? "containerd" : runtime_of_socket(socket));
  std::set<std::string> requests{"haproxy"};  // a cluster may have the balancer without its file
  requests.insert("libcurl4");
  requests.insert(file.setup.packages.begin(), file.setup.packages.end());
  if (!file.virtual_ip.empty()) requests.insert("keepalived");
  for (const auto& version : versions) {
    const auto at_step = with_version(file, version.text());
    requests.insert(package_request(at_step, "kubelet"));
    if (runtimes.contains("cri-o")) requests.insert({package_request(at_step, "cri-o"), "skopeo"});
  }
  if (runtimes.contains("containerd")) requests.insert("containerd");
  if (const auto oldest = oldest_containerd(file); oldest && runtimes.contains("containerd"))
    requests.insert(RuntimeUpgrade{"containerd", *oldest, ""}.request());
  return {requests.begin(), requests.end()};
}

bool is_file_name(const std::string& word) {
  return word.starts_with('.') || word.starts_with('/') || word.ends_with(".tar") ||
         word.ends_with(".tgz") || word.ends_with(".tar.gz");
}

}  // namespace

BundleScope plan_bundle_scope(const MachinesFile& file, const BundleExtras& extras,
                              const std::string& own_system) {
  const auto& target = *file.config.cluster.kubernetes_version.value();
  BundleScope scope{.versions = {target}};
  choose_systems(file, extras, own_system, scope);
  for (const auto& text : extras.from) add_path(running_version(text, target), file, scope);
  for (const auto& version : scope.versions)
    for (const auto& image : images(with_version(file, version.text()).config))
      scope.images[stored_image_name(image)] = version.text();
  for (const auto& image : file.bundle_settings.images)
    scope.images.emplace(stored_image_name(image), "");
  for (const auto& word : extras.images)
    if (is_file_name(word))
      scope.archives.insert(word);
    else
      scope.extra_images.insert(stored_image_name(word));
  scope.packages = requested_packages(file, extras, scope.versions);
  return scope;
}

}  // namespace kcluster
