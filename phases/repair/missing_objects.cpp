#include "phases/repair/missing_objects.h"

#include <set>

#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kube/rollout.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "manifest/addons.h"
#include "node/api.h"
#include "observe/node.h"
#include "observe/tracked_objects.h"
#include "phases/init/bootstrap_token.h"
#include "phases/init/upload_config.h"
#include "phases/repair/configured_state.h"
#include "status/core_objects.h"

namespace kcluster {
namespace {

constexpr Millis kRollout = std::chrono::minutes(2);

/// The API server creates Kubernetes' own roles and bindings whenever it starts. An add-on's pods
/// have tokens for the ServiceAccount that is gone.
std::set<std::string> restarts_for(const std::vector<MissingObject>& missing) {
  std::set<std::string> names;
  for (const auto& each : missing) {
    if (each.owner == ObjectOwner::api_server) names.insert("kube-apiserver");
    if (each.is_service_account)
      names.insert(each.owner == ObjectOwner::coredns ? "coredns" : "kube-proxy");
  }
  return names;
}

void recreate_addon(const std::vector<Json>& objects, Client& api) {
  for (const auto& object : objects) api.create_or_keep(object);
}

}  // namespace

MissingObjects find_missing_objects(const Ports& ports) {
  auto asker = own_endpoint(ports.files);
  std::vector<std::string> titles;
  if (forbidden_administrator(read_kubeconfig(paths::admin_conf, ports.files),
                              Client(ports.http(asker)))) {
    titles.push_back(std::string("ClusterRoleBinding ") + names::cluster_admins);
    if (!ports.files.look(paths::super_admin_conf)) return {titles, {}};
    const auto url = asker.url;
    asker = endpoint(read_kubeconfig(paths::super_admin_conf, ports.files));
    asker.url = url;
  }
  const auto missing = missing_objects(Client(ports.http(asker)));
  for (const auto& each : missing) titles.push_back(each.title);
  return {titles, restarts_for(missing)};
}

void recreate_missing_objects(const RestartAccess& access, Ports& ports) {
  const auto plan = plan_of_running_cluster(ports);
  auto api = admin_client(plan.api, ports.files, ports.http, ports.clock);
  const auto missing = missing_objects(api);
  std::set<ObjectOwner> owners;
  for (const auto& each : missing) owners.insert(each.owner);
  if (owners.contains(ObjectOwner::kube_proxy)) recreate_addon(proxy_objects(plan.proxy), api);
  if (owners.contains(ObjectOwner::coredns)) recreate_addon(coredns_objects(plan.coredns), api);
  if (owners.contains(ObjectOwner::kubeadm_config)) upload_kubeadm_config(plan.upload_config, api);
  if (owners.contains(ObjectOwner::kubelet_config)) upload_kubelet_config(plan.upload_config, api);
  if (owners.contains(ObjectOwner::join))
    bootstrap_token({}, plan.api.admin_conf, ports.files, api, ports.clock);
  auto restarts = restarts_for(missing);
  if (restarts.erase("kube-apiserver") > 0)
    restart_components({{{"kube-apiserver", ports.clock.now()}}, kubelet_socket(ports.files)},
                       access, ports);
  for (const auto& addon : restarts) restart_addon(addon, kRollout, ports);
}

void restart_addon(const std::string& addon, Millis timeout, const Ports& ports) {
  auto api = own_client(ports);
  const auto path =
      path_of_object(addon == "coredns" ? "deployment/coredns" : "daemonset/kube-proxy");
  const auto now = rfc3339(ports.clock.now());
  api.change(path, [&](Json& live) {
    live["spec"]["template"]["metadata"]["annotations"]["kubectl.kubernetes.io/restartedAt"] = now;
  });
  const auto workload = api.get(path).value_or(Json());
  ports.clock.await("the new pods of " + addon, timeout, [&] {
    const auto unfinished = unfinished_rollout(workload, api);
    return unfinished && is_within_max_unavailable(workload, api) ? std::nullopt : unfinished;
  });
}

}  // namespace kcluster
