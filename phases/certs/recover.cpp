#include "phases/certs/recover.h"

#include "kube/kubeconfig.h"
#include "kube/kubelet_access.h"
#include "phases/certs/restart_phases.h"
#include "phases/join/kubelet_bootstrap.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

constexpr Millis kApiTimeout = std::chrono::minutes(1);

Path quorum_note(const RecoverPlan& plan) { return plan.recovery.before / "no-quorum"; }

void back_up(const RecoverPlan& plan, Ports& ports) {
  auto all = kubelet_files_before(plan.kubelet);
  for (const auto& row : plan.certificates.rows)
    for (const auto& path : {row.certificate, row.key})
      if (!path.empty()) all.push_back(path);
  keep_before(plan.recovery, all, ports.files);
}

void sign_kubelet(const RecoverPlan& plan, Ports& ports) {
  report_renewals({renew_kubelet(plan.certificates, plan.kubelet, ports.files, ports.clock.now())},
                  plan.certificates, ports.report);
}

void bootstrap_kubelet(const RecoverPlan& plan, Ports& ports) {
  Client api(ports.http(plan.bootstrap_api), {&ports.clock, kApiTimeout});
  kubelet_bootstrap(*plan.bootstrap, ports.files, api, ports.clock);
}

void restart_etcd(const RecoverPlan& plan, Ports& ports, std::string_view name) {
  if (restart_member(*plan.restarts.find(name), plan.restarts, ports) == Leader::known)
    ports.files.remove(quorum_note(plan));
  else
    ports.files.write(quorum_note(plan), "", {0600});
}

// Without a quorum no API server becomes healthy, so there is nothing to wait for.
void restart(const RecoverPlan& plan, Ports& ports, std::string_view component) {
  const auto action = lacks_quorum(plan, ports.files) ? stop_user : restart_user;
  action(*plan.restarts.find(component), plan.restarts, ports);
}

void wait_for_node(const RecoverPlan& plan, Ports& ports) {
  const auto api = plan.control_plane ? local_api(paths::kubelet_conf, ports)
                                      : Client(ports.http(kubelet_access(ports.files).endpoint));
  await_ready(plan.kubelet.node, plan.started, api, ports.clock);
}

// The kubelet restarts first: without it no stopped container starts again, and its restart resets
// the back-off of those that failed.
constexpr Phase<RecoverPlan> kRecover[] = {
    {"before", "back up the current files", back_up},
    {.name = "certificates",
     .summary = "reissue all certificates",
     .run = [](auto& p, auto& w) { renew_planned(p, w); },
     .wanted = [](auto& p) { return p.control_plane; }},
    {.name = "kubelet-client",
     .summary = "reissue the kubelet's certificate",
     .run = sign_kubelet,
     .wanted = [](auto& p) { return p.control_plane; }},
    {.name = "kubelet-bootstrap",
     .summary = "get a client certificate for the kubelet from the cluster",
     .run = bootstrap_kubelet,
     .wanted = [](auto& p) { return p.bootstrap.has_value(); }},
    {"kubelet-serving", "remove the kubelet's expired serving certificate",
     [](auto& p, auto& w) {
       put_away_serving_pair(p.kubelet, p.recovery, w.files, w.clock.now());
     }},
    record_etcd_phase<RecoverPlan>(),
    {.name = "kubelet",
     .summary = "start the kubelet with its new certificate",
     .run = [](auto& p, auto& w) { restart_kubelet(p.restarts, w); },
     .wanted = [](auto& p) { return p.restarts.enabled; }},
    restart_phase<RecoverPlan, Restarted::etcd>(restart_etcd),
    restart_phase<RecoverPlan, Restarted::api_server>(restart),
    restart_phase<RecoverPlan, Restarted::controller_manager>(restart),
    restart_phase<RecoverPlan, Restarted::scheduler>(restart),
    verify_etcd_phase<RecoverPlan>(),
    {.name = "node",
     .summary = "wait until the node is ready",
     .run = wait_for_node,
     .wanted = [](auto& p) { return p.restarts.enabled; }},
};

}  // namespace

std::span<const Phase<RecoverPlan>> recover_table() { return kRecover; }

bool lacks_quorum(const RecoverPlan& plan, const Files& files) {
  return files.look(quorum_note(plan)).has_value();
}

Client local_api(const char* kubeconfig, const Ports& ports) {
  const auto shared = endpoint(read_kubeconfig(kubeconfig, ports.files));
  const auto own = component_probe("kube-apiserver", {}, shared, ports.files).endpoint;
  return Client(ports.http(own), {&ports.clock, kApiTimeout});
}

}  // namespace kcluster
