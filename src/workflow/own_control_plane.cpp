#include "workflow/own_control_plane.h"

#include "base/attempt.h"
#include "etcd/health.h"
#include "kube/kubeconfig.h"
#include "kube/kubelet_access.h"
#include "kubernetes/paths.h"
#include "observe/etcd.h"
#include "status/failing_checks.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

constexpr const char* kApiServer = "kube-apiserver";
constexpr Millis kEtcdTimeout{10000};

/// As the administrator; nullopt where no API server is to run.
std::optional<Endpoint> own_server(const Ports& ports) {
  if (!manifest_place(ports.files, kApiServer)) return std::nullopt;
  const auto administrator = endpoint(read_kubeconfig(paths::admin_conf, ports.files));
  return component_probe(kApiServer, {}, administrator, ports.files).endpoint;
}

/// This node's own first: admin.conf may lead to another one, which may be restarting.
std::vector<Endpoint> access(const Ports& ports) {
  std::vector<Endpoint> all;
  const auto own = attempt([&] { return own_server(ports); });
  if (own && *own) all.push_back(**own);
  const auto named =
      attempt([&] { return endpoint(read_kubeconfig(paths::admin_conf, ports.files)); });
  if (named) all.push_back(*named);
  return all;
}

std::string name_of_node(const Ports& ports) {
  const auto name = attempt([&] { return kubelet_access(ports.files).node; });
  return name ? *name : ports.system.facts().hostname;
}

std::optional<std::string> unhealthy(const Ports& ports) {
  if (manifest_place(ports.files, "etcd")) {
    const auto etcd = own_etcd(ports)();
    if (auto why = no_leader_yet(*etcd, etcd->endpoints().front())) return why;
  }
  const auto server = own_server(ports);
  if (!server) return std::nullopt;
  const auto answer = ports.http(*server)->get("/readyz");
  if (answer.ok()) return std::nullopt;
  return "the API server's /readyz answers " + std::to_string(answer.status) +
         failing_checks_suffix(answer.body);
}

}  // namespace

std::function<std::shared_ptr<Etcd>()> own_etcd(const Ports& ports) {
  return [&ports] {
    auto access = etcd_access(observe_etcd(ports.files).value_or(EtcdSeen{}), ports.files);
    access.timeout = kEtcdTimeout;
    return ports.etcd(access);
  };
}

bool is_only_control_plane(const Ports& ports, const std::function<std::shared_ptr<Etcd>()>& etcd) {
  auto count = attempt([&] { return ApiServers(access(ports), ports.http).find_all(); });
  if (count.value.value_or(0) == 0 && manifest_place(ports.files, "etcd"))
    count = attempt([&] { return etcd()->members(Etcd::Reading::serializable).size(); });
  return count.value == 1U;
}

ClusterLockPlan plan_cluster_lock(const std::string& command, const Ports& ports) {
  ClusterLockPlan plan{name_of_node(ports), command, access(ports)};
  plan.unhealthy = [&ports] { return unhealthy(ports); };
  return plan;
}

}  // namespace kcluster
