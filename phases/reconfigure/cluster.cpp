#include "phases/reconfigure/cluster.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "config/migrate.h"
#include "config/settings.h"
#include "host/rfc3339.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "kubernetes/nodes.h"
#include "kubernetes/readiness.h"
#include "node/cluster_objects.h"
#include "plan/images.h"

namespace kcluster {
namespace {

constexpr const char* kCoreDns = "/apis/apps/v1/namespaces/kube-system/deployments/coredns";
constexpr const char* kPods = "/api/v1/namespaces/kube-system/pods";
constexpr const char* kImage = "/spec/template/spec/containers/0/image";
constexpr Seconds kStable{5}, kRollout{120};

/// nullopt: it has been ready for a while.
std::optional<std::string> unproven(const Json& pod, Time now) {
  const auto name = string_in(pod, "/metadata/name");
  const auto& status = value_in(pod, "/status/containerStatuses/0");
  const auto waiting = string_in(status, "/state/waiting/reason");
  if (waiting == "ImagePullBackOff")
    throw Error(name + " cannot pull " + string_in(status, "/image"),
                "check the image's repository and tag");
  if (waiting == "CrashLoopBackOff" || value_in(status, "/restartCount") > 1)
    throw Error(name + " crashes with the new configuration",
                "check the changed settings against the component's reference");
  const auto started = parse_time(string_in(status, "/state/running/startedAt"));
  if (readiness(pod).ready && started && now - *started >= kStable) return std::nullopt;
  return name + " is starting";
}

void await_addon(const std::string& app, const std::string& id, const Client& api,
                 const Clock& clock, const Tell& sink) {
  const auto deadline = clock.now() + kRollout;
  clock.await("the first new pod of " + app, 2 * kRollout, [&]() -> std::optional<std::string> {
    std::optional<std::string> why = "it has not been created yet";
    for (const auto& pod : api.list(fmt::format("{}?labelSelector=k8s-app%3D{}", kPods, app)))
      if (why && string_in(pod, "/metadata/annotations/kcluster~1reconfigured") == id)
        why = unproven(pod, clock.now());
    if (!why || clock.now() < deadline) return why;
    tell(sink, {Event::Kind::warning, app, "no pod runs with the new configuration yet: " + *why});
    return std::nullopt;  // a slow rollout is no reason to roll back
  });
}

}  // namespace

bool plan_edit(const std::string& path, const std::string& pointer, const Json& value,
               const Client& api, NodeChange& change) {
  const auto object = api.get(path);
  if (!object || value_in(*object, pointer) == value) return false;
  change.objects.push_back({path, pointer, value_in(*object, pointer), value});
  return true;
}

void plan_stored_settings(const Client& api, NodeChange& change) {
  const auto store = [&](const char* map, const char* pointer, const Json& before,
                         const Json& after) {
    if (before != after) plan_edit(system_config_map(map), pointer, write_yaml(after), api, change);
  };
  const auto &before = change.settings_before, &after = change.settings_after;
  store(names::kubeadm_config, "/data/ClusterConfiguration",
        stored_cluster(cluster_document(before)), stored_cluster(cluster_document(after)));
  store(names::kubelet_config, "/data/kubelet", before.at(kKubeletSettings),
        after.at(kKubeletSettings));
  store("kube-proxy", "/data/config.conf", before.value(kProxySettings, Json()),
        after.value(kProxySettings, Json()));
}

void plan_addon_edits(const Config& before, const Config& after, const Client& api,
                      NodeChange& change) {
  const auto &from = before.cluster, &to = after.cluster;
  const bool proxy_image =
      !to.proxy.disabled && from.image_repository != to.image_repository &&
      plan_edit(kProxyDaemonSet, kImage, kubernetes_image(to, "kube-proxy"), api, change);
  if (proxy_image || before.proxy != after.proxy)
    plan_edit(kProxyDaemonSet, kRestartPointer, change.id, api, change);
  if (!to.dns.disabled && coredns_image(from) != coredns_image(to) &&
      plan_edit(kCoreDns, kImage, coredns_image(to), api, change))
    plan_edit(kCoreDns, kRestartPointer, change.id, api, change);
  if (from.networking.pod_subnet != to.networking.pod_subnet)
    plan_edit(system_config_map(names::pod_network), "/data/podSubnet",
              to.networking.pod_subnet.text(), api, change);
}

void edit_objects(const NodeChange& change, Client& api, const Tell& sink) {
  for (const auto& edit : change.objects) {
    if (change.undoing && !api.get(edit.path)) continue;
    api.change(edit.path, [&](Json& object) {
      const Json::json_pointer field(edit.pointer);
      const auto now = value_in(object, edit.pointer);
      if (now == edit.after) return;
      if (now != edit.before && change.undoing)
        return tell(sink, {Event::Kind::warning, object_title(object),
                           "not rolled back: it was changed since"});
      if (now != edit.before)
        throw Error(object_title(object) + " was changed while this command ran",
                    "run the same command again");
      if (edit.after.is_null())
        object[field.parent_pointer()].erase(field.back());
      else
        object[field] = edit.after;
    });
  }
}

void refuse_if_overtaken(const NodeChange& change, const Client& api) {
  for (const auto& edit : change.objects) {
    const auto object =
        attempt([&] { return required(api.get(edit.path), edit.path + " does not exist"); });
    if (object && value_in(*object, edit.pointer) != edit.after)
      throw Error(object_title(*object) + " was changed after `" + change.command + "`",
                  "see `kcluster reconfigure status`, and set the previous values with `kcluster "
                  "reconfigure apply`",
                  Exit::usage);
  }
}

void await_addons(const NodeChange& change, const Client& api, const Clock& clock,
                  const Tell& sink) {
  for (const auto& edit : change.objects)
    if (edit.pointer == kRestartPointer)
      await_addon(edit.path == kCoreDns ? "kube-dns" : "kube-proxy", change.id, api, clock, sink);
}

}  // namespace kcluster
