#include "node/leader_lease.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kube/client.h"
#include "kube/kubeconfig.h"
#include "kube/pod_command.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "node/static_pods.h"
#include "node/stop_pod.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

constexpr Seconds kRequestTimeout{2};  // a sick control plane must not delay its own restart
constexpr unsigned kStopSeconds = 5;
constexpr const char* kHolder = "/spec/holderIdentity";

/// This node's own component, with the administrator's client certificate.
std::shared_ptr<Http> connect_to(const std::string& component, const Files& files,
                                 const Dial& http) {
  const auto admin = endpoint(read_kubeconfig(paths::admin_conf, files));
  auto peer = component_probe(component, {}, admin, files).endpoint;
  peer.client_certificate = admin.client_certificate;
  peer.client_key = admin.client_key;
  peer.timeout = kRequestTimeout;
  return http(peer);
}

bool says_it_leads(const std::string& component, const Files& files, const Dial& http) {
  const auto metrics = connect_to(component, files, http)->get("/metrics").body;
  return std::ranges::count(split(metrics, '\n'),
                            "leader_election_master_status{name=\"" + component + "\"} 1") > 0;
}

/// Whether any of its containers was running.
bool stop_component(const std::string& component, Cri& cri) {
  if (running_pods({component}, cri).empty()) return false;
  const auto containers = cri.containers();
  for (const auto& pod : cri.pods())
    if (is_static_pod(pod, {component})) stop_pod(pod, containers, kStopSeconds, cri);
  return true;
}

/// The Lease has the same holder before and after the process has said that it leads, so that
/// holder is the process.
void stop_if_leading(const std::string& component, Cri& cri, const Files& files, const Dial& http,
                     const Tell& sink) {
  const auto path = leader_lease_path(component, files);
  if (path.empty()) return;
  Client api(connect_to("kube-apiserver", files, http));
  const auto holder = string_in(api.get(path).value_or(Json()), kHolder);
  if (holder.empty() || !says_it_leads(component, files, http)) return;
  if (!stop_component(component, cri)) return;
  const bool is_released = api.change(path, [&](Json& lease) {
    if (string_in(lease, kHolder) == holder) lease["spec"]["holderIdentity"] = "";
  });
  if (is_released) tell(sink, {Event::Kind::did, component, "stopped it, and released its lease"});
}

}  // namespace

std::string leader_lease_path(const std::string& component, const Files& files) {
  const auto command = pod_command(read_component_pod(files, component), component)
                           .value_or(std::vector<std::string>{});
  const auto file = flag_value(command, "config");
  const auto config =
      file ? first_mapping(files.read(*file).value_or(""), *file).value_or(Json()) : Json();
  const auto setting = [&](const char* flag, const std::string& key, const std::string& usual) {
    const auto configured = string_in(config, "/leaderElection/" + key);
    return flag_value(command, flag).value_or(configured.empty() ? usual : configured);
  };
  const auto elects = lower(flag_value(command, "leader-elect").value_or("true"));
  if (elects.starts_with('f') || elects == "0") return {};
  return "/apis/coordination.k8s.io/v1/namespaces/" +
         setting("leader-elect-resource-namespace", "resourceNamespace", "kube-system") +
         "/leases/" + setting("leader-elect-resource-name", "resourceName", component);
}

void stop_leaders(const std::vector<std::string>& components, Cri& cri, const Files& files,
                  const Dial& http, const Tell& sink) {
  for (const std::string component : kElectedComponents)
    if (std::ranges::count(components, component) > 0)
      attempt([&] { stop_if_leading(component, cri, files, http, sink); });
}

}  // namespace kcluster
