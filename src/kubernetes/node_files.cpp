#include "kubernetes/node_files.h"

#include <fnmatch.h>

#include <algorithm>
#include <vector>

#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "kubernetes/pod_networks.h"

namespace kcluster {
namespace {

using Places = std::vector<FilePlace>;
using PlaceKind = FilePlace::Kind;

constexpr auto kAtEachUse = FilePlace::Read::at_each_use;

void add_service(const std::string& service, const char* component, Places& places) {
  const auto add_unit = [&](const std::string& directory, PlaceKind kind) {
    places.push_back({directory + "/" + service + ".service", component, kind});
    places.push_back({directory + "/" + service + ".service.d/*.conf", component, kind});
  };
  add_unit(paths::systemd_units, PlaceKind::unit);
  for (const char* prefix : {"/run", "/usr/local/lib", "/usr/lib", "/lib"})
    add_unit(std::string(prefix) + "/systemd/system", PlaceKind::related);
  places.push_back({"/etc/default/" + service, component});
  places.push_back({"/etc/sysconfig/" + service, component});
}

void add_control_plane(Places& places) {
  for (const std::string pod : kControlPlanePods)
    places.push_back({std::string(paths::manifests) + "/" + pod + ".yaml", pod});
  places.push_back({paths::admin_conf, components::kubectl, PlaceKind::kubeconfig, kAtEachUse});
  places.push_back(
      {paths::controller_manager_conf, "kube-controller-manager", PlaceKind::kubeconfig});
  places.push_back({paths::scheduler_conf, "kube-scheduler", PlaceKind::kubeconfig});
}

void add_kubelet(Places& places) {
  const auto* kubelet = components::kubelet;
  places.push_back({paths::kubelet_conf, kubelet, PlaceKind::kubeconfig});
  for (const char* path :
       {paths::kubelet_config, paths::kubelet_instance_config, paths::kubelet_flags})
    places.push_back({path, kubelet});
  places.push_back({std::string(paths::manifests) + "/*", kubelet, PlaceKind::related, kAtEachUse});
  add_service("kubelet", kubelet, places);
}

void add_containerd(Places& places) {
  const auto* containerd = components::containerd;
  const FilePlace own[] = {
      {"/etc/containerd/config.toml", containerd},
      {"/etc/containerd/conf.d/*.toml", containerd},
      {"/etc/containerd/certs.d/*/hosts.toml", containerd, PlaceKind::registries, kAtEachUse},
      {"/etc/containerd/certs.d/", containerd, PlaceKind::credentials, kAtEachUse},
      {"/etc/docker/certs.d/", containerd, PlaceKind::credentials, kAtEachUse},
      {"/etc/containerd/*.toml", containerd, PlaceKind::related},  // config.toml may import them
      {"/etc/containerd/*/*.toml", containerd, PlaceKind::related},
      {paths::proxy_environment, containerd, PlaceKind::credentials}};
  places.insert(places.end(), std::begin(own), std::end(own));
  add_service("containerd", containerd, places);
}

void add_crio(Places& places) {
  const auto* crio = components::crio;
  const FilePlace own[] = {
      {"/etc/crio/crio.conf", crio},
      {"/etc/crio/crio.conf.d/*", crio},
      {"/etc/containers/storage.conf", crio},
      {"/etc/containers/registries.conf", crio, PlaceKind::registries},
      {"/etc/containers/registries.conf.d/*.conf", crio, PlaceKind::registries},
      {"/etc/containers/certs.d/", crio, PlaceKind::credentials, kAtEachUse},
      {"/etc/containers/*.conf", crio, PlaceKind::related},
      {"/etc/containers/*/*.conf", crio, PlaceKind::related},
      {paths::proxy_environment, crio, PlaceKind::credentials}};
  places.insert(places.end(), std::begin(own), std::end(own));
  add_service("crio", crio, places);
}

void add_network(Places& places) {
  const std::string directory = cni::directory;
  for (const char* name : {"/*.conf", "/*.conflist", "/*.json"})
    places.push_back({directory + name, components::network});
  places.push_back({directory + "/*", components::network, PlaceKind::related});
}

}  // namespace

bool FilePlace::matches(std::string_view path) const {
  if (is_tree()) return path.starts_with(pattern);
  if (pattern.find('*') == std::string::npos) return path == pattern;
  return ::fnmatch(pattern.c_str(), std::string(path).c_str(), FNM_PATHNAME | FNM_PERIOD) == 0;
}

bool FilePlace::is_of_runtime() const {
  return component == components::containerd || component == components::crio;
}

std::span<const FilePlace> usual_places() {
  static const Places all = [] {
    Places places;
    for (const auto add : {add_control_plane, add_kubelet, add_containerd, add_crio, add_network})
      add(places);
    return places;
  }();
  return all;
}

const FilePlace* find_usual_place(std::string_view path) {
  const auto places = usual_places();
  const auto found = std::ranges::find_if(places, [&](auto& each) { return each.matches(path); });
  return found == places.end() ? nullptr : &*found;
}

bool is_read_at_each_use(std::string_view path) {
  const auto* place = find_usual_place(path);
  return place != nullptr && place->read == kAtEachUse;
}

}  // namespace kcluster
