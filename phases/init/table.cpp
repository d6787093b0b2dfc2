#include "phases/init/table.h"

#include "base/error.h"
#include "kube/renamed_host.h"
#include "manifest/addons.h"
#include "node/api.h"
#include "node/certs/generate.h"
#include "node/certs/kubeconfig.h"
#include "node/core_addons.h"
#include "node/endpoint/api_balancer.h"
#include "node/endpoint/virtual_ip.h"
#include "node/hardening_files.h"
#include "node/kubelet.h"
#include "node/preflight.h"
#include "node/wait_control_plane.h"
#include "phases/encryption/change.h"
#include "phases/images/bundle.h"
#include "phases/init/bootstrap_token.h"
#include "phases/init/control_plane.h"
#include "phases/init/controller_accounts.h"
#include "phases/init/etcd_pod.h"
#include "phases/init/hardening.h"
#include "phases/init/mark_control_plane.h"
#include "phases/init/show_join_command.h"
#include "phases/init/upload_certs.h"
#include "phases/init/upload_config.h"
#include "phases/init/wait_leaders.h"
#include "phases/network/firewall.h"
#include "phases/network/pod_network.h"
#include "base/host_port.h"

namespace kcluster {
namespace {

using Row = Phase<InitPlan>;

Client admin(const InitPlan& plan, Ports& ports) {
  return admin_client(plan.api, ports.files, ports.http, ports.clock);
}

void wait(const InitPlan& plan, Ports& ports) {
  wait_kubelet(plan.wait, read_only(ports, plan.cri_socket));
  refuse_overridden_name(ports.files);
  wait_components(plan.wait, strongest_endpoint(plan.api, ports.files),
                  read_only(ports, plan.cri_socket));
}

void wait_for_leaders(const InitPlan& plan, Ports& ports) {
  wait_leaders(plan.wait, admin(plan, ports), read_only(ports, plan.cri_socket));
}

bool etcd_is_local(const InitPlan& plan) { return plan.etcd.local; }

void make_certificate(const InitPlan& plan, Ports& ports, std::string_view name) {
  certificate(plan.certificates, name, ports.files, ports.clock.now());
}

constexpr Row etcd_certificate(std::string_view name, std::string_view summary,
                               std::string_view needs = {}) {
  return {.name = name,
          .summary = summary,
          .run = make_certificate,
          .wanted = etcd_is_local,
          .needs = needs};
}

constexpr Row kCerts[] = {
    {"ca", "generate the cluster CA", make_certificate},
    {"apiserver", "generate the API server's serving certificate", make_certificate},
    {"apiserver-kubelet-client", "generate the API server's client certificate for kubelets",
     make_certificate},
    {"front-proxy-ca", "generate the front proxy CA", make_certificate},
    {"front-proxy-client", "generate the front proxy's client certificate", make_certificate},
    etcd_certificate("etcd-ca", "generate the etcd CA", "preflight certs/ca"),
    etcd_certificate("etcd-server", "generate etcd's serving certificate",
                     "preflight certs/etcd-ca"),
    etcd_certificate("etcd-peer", "generate the etcd peer certificate", "preflight certs/etcd-ca"),
    etcd_certificate("etcd-healthcheck-client",
                     "generate the client certificate for etcd health checks"),
    etcd_certificate("apiserver-etcd-client",
                     "generate the API server's client certificate for etcd"),
    {"sa", "generate the key that signs service account tokens",
     [](auto& p, auto& w) { service_account(p.certificates, w.files); }},
};

void make_kubeconfig(const InitPlan& plan, Ports& ports, std::string_view name) {
  kubeconfig(plan.kubeconfigs, name, ports.files, ports.clock.now(), ports.tell);
}

constexpr Row kKubeconfigs[] = {
    {"admin", "generate admin.conf", make_kubeconfig},
    {"super-admin", "generate super-admin.conf (bypasses RBAC)", make_kubeconfig},
    {.name = "kubelet",
     .summary = "generate the kubelet's kubeconfig",
     .run = make_kubeconfig,
     .needs = "preflight certs/ca"},
    {"controller-manager", "generate the controller manager's kubeconfig", make_kubeconfig},
    {"scheduler", "generate the scheduler's kubeconfig", make_kubeconfig},
};

constexpr Row kEtcdPod[] = {
    {.name = "local",
     .summary = "generate the static pod manifest for etcd",
     .run = [](auto& p, auto& w) { etcd_pod(p.etcd, w.files); },
     .wanted = etcd_is_local,
     .needs = "preflight certs/ca certs/etcd-ca certs/etcd-server certs/etcd-peer"},
};

constexpr Row kControlPlane[] = {
    {.name = "apiserver",
     .summary = "generate the static pod manifest for the API server",
     .run = [](auto& p, auto& w) { apiserver_pod(p.control_plane, w.files); },
     .needs = "preflight certs hardening etcd encryption"},
    {"controller-manager", "generate the static pod manifest for the controller manager",
     [](auto& p, auto& w) { controller_manager_pod(p.control_plane, w.files); }},
    {"scheduler", "generate the static pod manifest for the scheduler",
     [](auto& p, auto& w) { scheduler_pod(p.control_plane, w.files); }},
};

constexpr Row kUploadConfig[] = {
    {"kubeadm", "upload the ClusterConfiguration",
     [](auto& p, auto& w) {
       auto api = admin(p, w);
       upload_kubeadm_config(p.upload_config, api);
     }},
    {"kubelet", "upload the kubelet configuration",
     [](auto& p, auto& w) {
       auto api = admin(p, w);
       upload_kubelet_config(p.upload_config, api);
     }},
};

constexpr Row kFinalize[] = {
    {"enable-client-cert-rotation", "configure the kubelet to use its rotated client certificate",
     [](auto& p, auto& w) { kubelet_finalize(p.kubelet, w.files); }},
};

constexpr Row kAddons[] = {
    {"coredns",
     "install CoreDNS",
     [](auto& p, auto& w) {
       auto api = admin(p, w);
       addon(coredns_objects(p.coredns), api);
     },
     {},
     nullptr,
     [](auto& p) { return p.coredns.wanted; }},
    {"kube-proxy",
     "install kube-proxy",
     [](auto& p, auto& w) {
       auto api = admin(p, w);
       addon(proxy_objects(p.proxy), api);
     },
     {},
     nullptr,
     [](auto& p) { return p.proxy.wanted; }},
};

void check_and_pull(const InitPlan& plan, Ports& ports) {
  preflight("init", plan.preflight, init_checks(), read_only(ports), ports.tell);
  provide_images(plan.pull, plan.cri_socket, ports);
}

void share_certificates(const InitPlan& plan, Ports& ports) {
  auto api = admin(plan, ports);
  upload_certs(plan.upload_certs, *plan.certificate_key, ports.files, api, ports.clock);
  if (plan.show_certificate_key) show_certificate_key(*plan.certificate_key, ports.report);
}

void approve_serving_certificates(const InitPlan& plan, Ports& ports) {
  auto api = admin(plan, ports);
  approve_own_serving(plan.hardening.serving, ports.files, api, ports.clock);
  keep_approving(plan.hardening.serving, ports.files, ports.system, ports.tell);
}

void balance_own_server(const InitPlan& plan, Ports& ports) {
  auto servers = balanced_servers(ports.files);
  servers.emplace_back(url_endpoint(plan.api.local_url));
  start_api_balancer(servers, ports.files, ports.system);
}

constexpr Row kInit[] = {
    {.name = "preflight",
     .summary = "run preflight checks and pull images",
     .run = check_and_pull,
     .read_only = true},
    {.name = "virtual-ip",
     .summary = "start keepalived with the virtual IP",
     .run = [](auto& p, auto& w) { start_virtual_ip(p.virtual_ip, p.wait.advertise_address, w); },
     .wanted = [](auto& p) { return !p.virtual_ip.empty(); }},
    {.name = "api-balancer",
     .summary = "start haproxy as this node's API balancer",
     .run = balance_own_server,
     .wanted = [](auto& p) { return p.api_balancer; }},
    {"certs", "generate the CAs and certificates", nullptr, kCerts,
     [](auto& p, auto& w, auto due) { order_keys(p.certificates, due, w.files); }},
    {"kubeconfig", "generate the kubeconfig files", nullptr, kKubeconfigs,
     [](auto& p, auto& w, auto due) { order_keys(p.kubeconfigs, due, w.files); }},
    {.name = "hardening",
     .summary = "write the audit policy and the anonymous-access rules",
     .run = [](auto& p, auto& w) { lay_hardening(p.hardening, w.files); },
     .wanted = [](auto& p) { return !p.hardening.files.empty(); }},
    {"etcd", "generate the static pod manifest for etcd", nullptr, kEtcdPod},
    {"encryption",
     "generate the key that encrypts Secrets",
     [](auto& p, auto& w) { make_encryption_file(p.encryption, w.files, w.clock.now()); },
     {},
     nullptr,
     [](auto& p) { return !p.encryption.empty(); }},
    {"control-plane", "generate the static pod manifests for the control plane", nullptr,
     kControlPlane},
    {.name = "kubelet-start",
     .summary = "write the kubelet configuration and start the kubelet",
     .run = [](auto& p, auto& w) { kubelet_start(p.kubelet, w.files, w.system, w.tell); },
     .needs = "preflight virtual-ip api-balancer certs/ca kubeconfig/kubelet etcd"},
    {"wait-control-plane", "wait until the control plane is healthy", wait},
    {"controller-accounts",
     "create the controllers' service accounts",
     [](auto& p, auto& w) {
       auto api = admin(p, w);
       controller_accounts(p.controller_accounts, api);
     },
     {},
     nullptr,
     [](auto& p) { return !p.controller_accounts.empty(); }},
    {"upload-config", "upload the configuration to the cluster", nullptr, kUploadConfig},
    {"upload-certs",
     "upload the control-plane certificates, encrypted",
     share_certificates,
     {},
     nullptr,
     [](auto& p) { return p.certificates_uploaded; }},
    {"mark-control-plane", "label and taint this node",
     [](auto& p, auto& w) {
       auto api = admin(p, w);
       mark_control_plane(p.mark, api, w.clock);
       if (!p.virtual_ip.empty()) share_virtual_ip(p.virtual_ip, p.server, api, w);
       if (p.api_balancer) join_api_balancer(api, w);
     }},
    {"bootstrap-token", "create the bootstrap token and its permissions",
     [](auto& p, auto& w) {
       auto api = admin(p, w);
       bootstrap_token(p.tokens, p.api.admin_conf, w.files, api, w.clock);
     }},
    {"kubelet-finalize", "update the kubelet's settings after its TLS bootstrap", nullptr,
     kFinalize},
    {.name = "addon-images",
     .summary = "pull the images of CoreDNS and kube-proxy",
     .run = [](auto& p, auto& w) { pull_deferred_images(p.pull, p.cri_socket, w); },
     .wanted = [](auto& p) { return !p.pull.deferrable.empty(); },
     .read_only = true,
     .needs = "preflight",
     .background = true},
    {"addon", "install CoreDNS and kube-proxy", nullptr, kAddons},
    {.name = "firewall-image",
     .summary = "pull the image of the pod network's firewall",
     .run = [](auto& p, auto& w) { pull_firewall_image(p.pod_network.firewall, w); },
     .wanted = [](auto& p) { return p.pod_network.firewall.is_pulled_earlier; },
     .read_only = true,
     .needs = "preflight",
     .background = true},
    {"pod-network",
     "install the pod network",
     [](auto& p, auto& w) {
       auto api = admin(p, w);
       pod_network(p.pod_network, api, w);
     },
     {},
     nullptr,
     [](auto& p) { return p.pod_network.kind != PodNetworkPlan::Kind::none; }},
    {"approve-serving",
     "approve the kubelets' serving certificates",
     approve_serving_certificates,
     {},
     nullptr,
     [](auto& p) { return p.hardening.serving.wanted; }},
    {"leaders", "wait until the controller manager and the scheduler hold their leases",
     wait_for_leaders},
    {"show-join-command", "show how to join further nodes",
     [](auto& p, auto& w) { show_join_command(join_facts(p), w.files, w.report); }},
};

}  // namespace

std::span<const Phase<InitPlan>> init_table() { return kInit; }

}  // namespace kcluster
