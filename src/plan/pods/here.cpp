#include "plan/pods/here.h"

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "kubernetes/image_name.h"
#include "kubernetes/versions.h"
#include "plan/pods/control_plane.h"
#include "plan/pods/etcd.h"
#include "plan/pods/mounts.h"
#include "plan/pods/plain.h"
#include "plan/pods/shutdown.h"

namespace kcluster {
namespace {

constexpr const char* kServer = "kube-apiserver";

Json pod_of(const Manifests& manifests, const std::string& component) {
  const auto found = manifests.find(component);
  if (found == manifests.end()) return Json::object();
  const auto path = component + ".yaml";
  if (auto pod = first_mapping(found->second, path)) return *std::move(pod);
  throw Error("the static pod manifest " + path + " is not a YAML object",
              "correct it in /etc/kubernetes/manifests; what was changed in it is kept");
}

/// Without a digest, which may follow the tag.
std::string tag_of(const Json& pod) {
  return image_tag(pod_image(pod, string_in(pod, "/metadata/name")));
}

/// A folder of trusted roots that was made since the manifest was is no change to it.
void take_trust_folders(const Json& server, Surroundings& around) {
  const auto& volumes = list_in(server, "/spec/volumes");
  around.trust_folders.clear();
  for (const char* folder : trust_folder_candidates())
    if (std::any_of(volumes.begin(), volumes.end(), [&](const Json& volume) {
          return string_in(volume, "/hostPath/path") == folder;
        }))
      around.trust_folders.push_back(folder);
}

std::map<std::string, StaticPodPlan> pods_of(const Config& config, const Surroundings& around) {
  std::map<std::string, StaticPodPlan> pods;
  const auto plan = plan_control_plane(config, around);
  for (const auto* pod : {&plan.apiserver, &plan.controller_manager, &plan.scheduler})
    pods[pod->name] = *pod;
  if (const auto etcd = plan_etcd(config, around); etcd.local) pods[etcd.pod.name] = etcd.pod;
  return pods;
}

}  // namespace

PodsHere plan_pods_here(Manifests manifests, Config settled, Surroundings around, bool reset) {
  PodsHere here;
  here.reset = reset;
  if (manifests.empty()) return here;
  const Json server = pod_of(manifests, kServer);
  auto& cluster = settled.cluster;
  if (const auto version = Version::parse(tag_of(server))) {
    cluster.kubernetes_version = version->text();
    here.known = version->minor >= known_minors().front().minor;
  }
  // another etcd takes other flags
  const auto etcd = tag_of(pod_of(manifests, "etcd"));
  if (!etcd.empty() || !here.known) cluster.local_etcd.image_tag = etcd.empty() ? "3.5.0-0" : etcd;
  // An upgrade brings these flags, so a manifest without them has not been edited.
  for (const auto& arg : graceful_shutdown_args())
    if (server.dump().find("--" + arg.name) == std::string::npos)
      std::erase_if(cluster.api_server.extra_args, [&](const Arg& each) {
        return each.name == arg.name && each.value == arg.value;
      });
  take_trust_folders(server, around);
  around.patches.clear();
  around.proxies.clear();
  here.configured = pods_of(settled, around);
  here.plain = pods_of(without_extras(std::move(settled)), around);
  here.manifests = std::move(manifests);
  return here;
}

}  // namespace kcluster
