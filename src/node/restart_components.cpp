#include "node/restart_components.h"

#include <algorithm>

#include "base/attempt.h"
#include "etcd/health.h"
#include "kube/kubeconfig.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "node/api_shutdown.h"
#include "workflow/own_control_plane.h"
#include "workflow/runner.h"

namespace kcluster {
namespace {

using Reason = std::optional<std::string>;

constexpr const char* kEtcd = "etcd";
constexpr const char* kApiServer = "kube-apiserver";
// In seconds. The API server gets what the kubelet would give it.
constexpr unsigned kApiServerGrace = 30, kEtcdGrace = 10, kOtherGrace = 5, kBrokenGrace = 2;

struct RunningContainers {
  std::vector<Container> older, newer;
};

RunningContainers running_containers(const std::string& component, Time since, const Cri& runtime) {
  RunningContainers found;
  for (auto& each : runtime.containers()) {
    if (each.name != component || each.pod_namespace != names::kube_system ||
        each.state != Container::State::running)
      continue;
    const bool is_older = std::chrono::nanoseconds(each.created) < since.time_since_epoch();
    (is_older ? found.older : found.newer).push_back(std::move(each));
  }
  return found;
}

/// A server works for its other clients even if admin.conf is missing or has expired.
Reason failed_api_probe(const ReadPorts& ports) {
  const auto as_admin = attempt([&] {
    const auto admin = endpoint(read_kubeconfig(paths::admin_conf, ports.files));
    return failed_probe(kApiServer, admin, ports);
  });
  if (as_admin && !*as_admin) return std::nullopt;
  if (!failed_probe(kApiServer, {.verify = Endpoint::Verify::no}, ports)) return std::nullopt;
  return as_admin ? *as_admin : as_admin.why;
}

Reason failed_health_check(const std::string& component, const RestartAccess& access,
                           const Ports& ports) {
  if (component == kApiServer) return failed_api_probe(read_only(ports));
  if (component != kEtcd) return failed_probe(component, {}, read_only(ports));
  const auto etcd = access.etcd();
  if (etcd->endpoints().empty()) return "no manifest names its address";
  return no_leader_yet(*etcd, etcd->endpoints().front());
}

class Restarter {
 public:
  Restarter(const RestartRequest& request, const RestartAccess& access, Ports& ports)
      : request_(request), access_(access), ports_(ports), components_(request.components) {
    std::ranges::stable_partition(components_, [](auto& each) { return each.component == kEtcd; });
  }

  /// The API server needs etcd to stop in order, and to start.
  void run() {
    for (auto each = components_.rbegin(); each != components_.rend(); ++each)
      if (each->is_broken)
        stop_broken(*each);
      else
        stop_older(*each);
    if (request_.meanwhile) request_.meanwhile();
    for (const auto& each : components_)
      if (request_.waits && !each.is_broken) await_new(each);
  }

  bool has_stopped() const { return has_stopped_; }

 private:
  RunningContainers running(const ComponentRestart& restart) const {
    return running_containers(restart.component, restart.since, *ports_.cri(request_.cri_socket));
  }

  void stop(const std::vector<Container>& containers, unsigned grace) {
    for (const auto& each : containers) {
      ports_.cri(request_.cri_socket)->stop(each.id, grace);
      tell(ports_.tell, {Event::Kind::did, each.name, "stopped; it will be started again"});
      has_stopped_ = true;
    }
  }

  /// The runtime may be broken too, and the caller's repair has to go on.
  void stop_broken(const ComponentRestart& restart) {
    const auto stopped = attempt([&] { stop(running(restart).older, kBrokenGrace); });
    if (!stopped)
      tell(ports_.tell, {Event::Kind::notice, restart.component, "not stopped: " + stopped.why});
  }

  void stop_older(const ComponentRestart& restart) {
    const auto older = running(restart).older;
    if (older.empty()) return;
    if (restart.component == kEtcd)
      spare_member_if_running(*access_.etcd(), ports_.clock, ports_.tell, request_.quorum_loss);
    if (is_needed_for_api(restart.component))
      divert_virtual_ip(ports_.files, ports_.system, ports_.tell);
    const auto grace = stop_grace(restart.component, access_, ports_);
    if (grace == kNoGrace)
      hold_new_connections(ports_.system.facts().program, ports_.files, ports_.system);
    stop(older, grace);
  }

  void await_new(const ComponentRestart& restart) {
    const auto missing = [&]() -> Reason {
      stop_older(restart);  // the kubelet may have been starting one at the first look
      if (running(restart).newer.empty()) return "the kubelet has not started it again";
      const auto fault = attempt([&] {
        return restart.unhealthy ? restart.unhealthy()
                                 : failed_health_check(restart.component, access_, ports_);
      });
      return fault ? *fault : Reason(fault.why);
    };
    await_restart({.component = restart.component, .limit = request_.limit, .goal = request_.goal},
                  missing, read_only(ports_, request_.cri_socket));
  }

  const RestartRequest& request_;
  const RestartAccess& access_;
  Ports& ports_;
  std::vector<ComponentRestart> components_;  ///< etcd first
  bool has_stopped_ = false;
};

}  // namespace

RestartAccess restart_access(Runner& runner) {
  return {own_etcd(runner.ports()),
          [&runner](const std::function<void()>& work) { runner.with_cluster_lock(work); }};
}

bool restart_components(const RestartRequest& request, const RestartAccess& access, Ports& ports) {
  Restarter restarter(request, access, ports);
  const auto interrupts_api = [](const ComponentRestart& each) {
    return !each.is_broken && is_needed_for_api(each.component);
  };
  if (std::ranges::any_of(request.components, interrupts_api))
    access.with_cluster_lock([&] { restarter.run(); });
  else
    restarter.run();
  return restarter.has_stopped();
}

bool runs_from_before(const std::string& component, Time since, const Cri& runtime) {
  return !running_containers(component, since, runtime).older.empty();
}

bool is_serving(const std::string& component, const RestartAccess& access, const Ports& ports) {
  const auto fault = attempt([&] { return failed_health_check(component, access, ports); });
  return fault && !*fault;
}

unsigned stop_grace(const std::string& component, const RestartAccess& access, const Ports& ports) {
  if (component != kApiServer) return component == kEtcd ? kEtcdGrace : kOtherGrace;
  // An API server that is alone drains in vain: no other would answer what it refuses meanwhile.
  const bool is_only = is_only_control_plane(ports, access.etcd);
  return api_server_grace(is_only ? kNoGrace : kApiServerGrace, ports.files);
}

}  // namespace kcluster
