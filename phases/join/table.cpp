#include "phases/join/table.h"

#include "kube/kubeconfig.h"
#include "kube/kubelet_access.h"
#include "kube/renamed_host.h"
#include "node/api.h"
#include "node/cluster_changes.h"
#include "node/endpoint/api_balancer.h"
#include "node/endpoint/virtual_ip.h"
#include "node/hardening_files.h"
#include "node/kubelet.h"
#include "node/preflight.h"
#include "node/wait_control_plane.h"
#include "phases/images/bundle.h"
#include "phases/init/bootstrap_token.h"
#include "phases/init/control_plane.h"
#include "phases/init/hardening.h"
#include "phases/init/mark_control_plane.h"
#include "phases/join/download_certs.h"
#include "phases/join/etcd_join.h"
#include "phases/join/joined_files.h"
#include "phases/join/kubelet_bootstrap.h"
#include "phases/join/named_files.h"
#include "phases/network/bridge.h"

namespace kcluster {
namespace {

using Row = Phase<JoinPlan>;

Patience patience(const JoinPlan& plan, const Ports& ports) {
  return {&ports.clock, std::chrono::duration_cast<Millis>(plan.patience)};
}

Endpoint bootstrap_endpoint(const BootstrapAccess& access) {
  Endpoint made;
  made.url = access.server;
  made.authorities = access.authorities;
  made.client_certificate = access.certificate;
  made.client_key = access.key;
  made.token = access.token;
  return made;
}

/// The API as the bearer of the bootstrap credentials.
Client bootstrapper(const JoinPlan& plan, Ports& ports) {
  return Client(ports.http(bootstrap_endpoint(plan.access)), patience(plan, ports));
}

/// The API as this node's kubelet.
Client kubelet_client(const JoinPlan& plan, Ports& ports) {
  return Client(ports.http(kubelet_access(ports.files).endpoint), patience(plan, ports));
}

/// The API as the administrator, at the server where the cluster was found: this node's own API
/// server does not run yet.
Client cluster_admin(const JoinPlan& plan, Ports& ports) {
  auto peer = endpoint(read_kubeconfig(plan.api.admin_conf, ports.files));
  peer.url = plan.access.server;
  return Client(ports.http(peer), patience(plan, ports));
}

std::shared_ptr<Etcd> etcd_of(const JoinPlan& plan, Ports& ports) {
  return ports.etcd(etcd_access(plan.etcd, cluster_admin(plan, ports), ports.files, ports.clock));
}

bool is_control_plane(const JoinPlan& plan) { return plan.role == NodeRole::control_plane; }
bool has_api_balancer(const JoinPlan& plan) { return !plan.balanced_servers.empty(); }
bool etcd_is_local(const JoinPlan& plan) { return is_control_plane(plan) && plan.etcd.local; }

void wait_bootstrap(const JoinPlan& plan, Ports& ports) {
  wait_kubelet(plan.wait, read_only(ports, plan.cri_socket));
  refuse_overridden_name(ports.files);
  wait_node(plan.node_wait, kubelet_client(plan, ports), ports.clock);
}

void promote_etcd(const JoinPlan& plan, Ports& ports) {
  etcd_promote(plan.etcd, *etcd_of(plan, ports), read_only(ports, plan.cri_socket));
}

void wait_control_plane(const JoinPlan& plan, Ports& ports) {
  wait_components(plan.wait, local_endpoint(plan.api, plan.api.admin_conf, ports.files),
                  read_only(ports, plan.cri_socket));
}

void check_cluster(const JoinPlan& plan, Ports& ports) {
  preflight(plan.cluster_checks, joined_checks(plan.role), read_only(ports), ports.tell);
  if (has_api_balancer(plan)) require_api_balancer(ports.files, ports.system);
  provide_images(plan.pull, plan.cri_socket, ports);
}

void check_files(const JoinPlan& plan, Ports& ports) {
  settle_findings(check_named_files(ports.files), plan.cluster_checks.ignored, ports.tell);
}

void check_members(const JoinPlan& plan, Ports& ports) {
  require_no_cluster_change(Operation::join, cluster_admin(plan, ports));
  if (const auto shared = shared_virtual_ip(cluster_admin(plan, ports)); !shared.empty()) {
    require_keepalived(ports.files);
    virtual_ip_interface(shared, plan.wait.advertise_address, ports.system);
  }
  if (plan.etcd.local) {
    const auto etcd = etcd_of(plan, ports);
    await_quorum(plan.etcd, *etcd, ports.clock);
    return check_etcd(plan.etcd, *etcd, ports.http);
  }
  preflight(plan.etcd_checks, external_etcd_checks(), read_only(ports), ports.tell);
}

void announce_etcd(const JoinPlan& plan, Ports& ports) {
  etcd_join(plan.etcd, *etcd_of(plan, ports), ports.files, ports.clock, ports.tell);
  require_no_cluster_change(Operation::join, cluster_admin(plan, ports));  // one may have begun meanwhile
}

void pod_network(const JoinPlan& plan, Ports& ports) {
  auto api = kubelet_client(plan, ports);
  if (bridge_wanted(api))
    bridge_network(plan.bridge, api, ports.files, ports.system, ports.clock, ports.tell);
}

void follow_control_planes(const JoinPlan& plan, Ports& ports) {
  auto api = is_control_plane(plan) ? admin_client(plan.api, ports.files, ports.http, ports.clock)
                                    : kubelet_client(plan, ports);
  join_api_balancer(api, ports);
}

constexpr Row kPreflight[] = {
    {"node", "run preflight checks that need no cluster",
     [](auto& p, auto& w) { preflight("join", p.node_checks, join_checks(), read_only(w), w.tell); }},
    {"cluster", "run preflight checks against the cluster and pull images", check_cluster},
};

constexpr Row kPrepare[] = {
    {"download-certs",
     "download the control-plane certificates",
     [](auto& p, auto& w) { download_certs(p.download, w.files); },
     {},
     nullptr,
     [](auto& p) { return p.download.key != nullptr; }},
    {"certs", "generate this node's certificates",
     [](auto& p, auto& w) { joined_certificates(p.certificates, w.files, w.clock.now()); }},
    {"kubeconfig", "generate the kubeconfig files",
     [](auto& p, auto& w) { joined_kubeconfigs(p.kubeconfigs, w.files, w.clock.now()); }},
    {"hardening",
     "write the audit policy and the anonymous-access rules",
     [](auto& p, auto& w) { lay_hardening(p.hardening, w.files); },
     {},
     nullptr,
     [](auto& p) { return !p.hardening.files.empty(); }},
    {"control-plane", "generate the static pod manifests for the control plane",
     [](auto& p, auto& w) {
       apiserver_pod(p.control_plane, w.files, PodWriter::join);
       controller_manager_pod(p.control_plane, w.files, PodWriter::join);
       scheduler_pod(p.control_plane, w.files, PodWriter::join);
     }},
};

constexpr Row kControlPlaneJoin[] = {
    {"mark-control-plane", "label and taint this node",
     [](auto& p, auto& w) {
       auto api = admin_client(p.api, w.files, w.http, w.clock);
       mark_control_plane(p.mark, api, w.clock);
     }},
    {"kubelet-access", "grant the API server's client certificate access to kubelets",
     [](auto& p, auto& w) {
       auto api = admin_client(p.api, w.files, w.http, w.clock);
       api.create_or_update(kubelet_client_binding());
     }},
    {"virtual-ip", "share the cluster's virtual IP, if it has one",
     [](auto& p, auto& w) {
       auto api = admin_client(p.api, w.files, w.http, w.clock);
       join_virtual_ip(api, w);
     }},
    {"approve-serving",
     "approve the kubelets' serving certificates",
     [](auto& p, auto& w) { keep_approving(p.hardening.serving, w.files, w.system, w.tell); },
     {},
     nullptr,
     [](auto& p) { return p.hardening.serving.wanted; }},
};

// A control plane writes everything before its kubelet first starts, etcd's pod among it: kubeadm
// starts the kubelet first and lets it find the rest.
constexpr Row kJoin[] = {
    {.name = "preflight",
     .summary = "run preflight checks and pull images",
     .rows = kPreflight,
     .read_only = true},
    {.name = "api-balancer",
     .summary = "start haproxy as this node's API balancer",
     .run = [](auto& p, auto& w) { start_api_balancer(p.balanced_servers, w.files, w.system); },
     .wanted = has_api_balancer},
    {"control-plane-prepare", "prepare this node as a control plane", nullptr, kPrepare,
     [](auto& p, auto& w, auto due) {
       order_joined_keys(p.certificates, p.kubeconfigs, due, w.files);
     },
     is_control_plane},
    {.name = "check-files",
     .summary = "check that this node has the files that the components' flags name",
     .run = check_files,
     .wanted = is_control_plane,
     .read_only = true},
    {"check-etcd",
     "check that etcd can accept this node as a member",
     check_members,
     {},
     nullptr,
     is_control_plane,
     true},
    {"kubelet-bootstrap", "get the kubelet's client certificate from the cluster",
     [](auto& p, auto& w) {
       auto api = bootstrapper(p, w);
       kubelet_bootstrap(p.bootstrap, w.files, api, w.clock);
     }},
    {"etcd-join",
     "add this node's etcd as a learner and write its static pod manifest",
     announce_etcd,
     {},
     nullptr,
     etcd_is_local},
    {"kubelet-start", "write the kubelet configuration and start the kubelet",
     [](auto& p, auto& w) { kubelet_start(p.kubelet, w.files, w.system, w.tell); }},
    {"etcd-promote",
     "promote this node's etcd to a voting member once it is in sync",
     promote_etcd,
     {},
     nullptr,
     etcd_is_local},
    {"wait-control-plane",
     "wait until this node's control plane is healthy",
     wait_control_plane,
     {},
     nullptr,
     is_control_plane},
    {"kubelet-wait-bootstrap", "wait until the kubelet has registered this node", wait_bootstrap},
    {"pod-network", "join the cluster's bridge network, if it has one", pod_network},
    {"control-plane-join", "mark this node as a control plane", nullptr, kControlPlaneJoin, nullptr,
     is_control_plane},
    {.name = "api-balancer-sync",
     .summary = "keep the API balancer's servers up to date",
     .run = follow_control_planes,
     .wanted = has_api_balancer},
};

}  // namespace

std::span<const Phase<JoinPlan>> join_table() { return kJoin; }

}  // namespace kcluster
