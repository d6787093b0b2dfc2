#include "phases/upgrade/table.h"

#include "kubernetes/traits.h"
#include "node/kubelet.h"
#include "node/preflight.h"
#include "node/reach.h"
#include "phases/images/bundle.h"
#include "phases/upgrade/etcd_log.h"
#include "phases/upgrade/pods.h"
#include "phases/upgrade/rollout_order.h"
#include "status/deferred_addons.h"
#include "workloads/redundancy.h"

namespace kcluster {
namespace {

using Row = Phase<UpgradePlan>;

Client admin(const UpgradePlan& plan, Ports& ports) {
  return admin_client(plan.api, ports.files, ports.http, ports.clock);
}

Dial ordered_dial(Ports& ports) { return with_addons_in_turn(ports.http, ports.clock, ports.tell); }

auto runtime(const UpgradePlan& plan, Ports& ports) {
  return [&plan, &ports] { return ports.cri(plan.aside.cri_socket); };
}

bool of_cluster(const UpgradePlan& plan) { return plan.whole; }

constexpr Row kHealth{
    .name = "health",
    .summary = "wait until the control plane is healthy",
    .run = [](auto& p,
              auto& w) { await_control_plane(p, w.etcd, read_only(w, p.aside.cri_socket)); },
    .needs_cluster_lock = kAlways,
    .skip_in_dry_run = true};

void take_raft_snapshot(const UpgradePlan& plan, Ports& ports) {
  const auto snapshot = crosses_to_etcd(6, plan) ? snapshot_young_etcd_log : snapshot_old_etcd_log;
  if (const auto access = etcd_access_of(plan.etcd_client, ports.files))  // else swap refuses
    snapshot(ports.files, *ports.etcd(*access), ports.tell);
}

constexpr Row kControlPlane[] = {
    {.name = "raft-snapshot",
     .summary = "have etcd take a snapshot if its next version could not replay its log",
     .run = take_raft_snapshot,
     .wanted = [](auto& p) { return crosses_to_etcd(6, p) || crosses_to_etcd(7, p); },
     .skip_in_dry_run = true},
    {.name = "swap",
     .summary = "replace the static pods while the kubelet is stopped",
     .run =
         [](auto& p, auto& w) {
           swap_control_plane(p, w.files, w.system, w.etcd, runtime(p, w), w.http, w.clock, w.tell);
         },
     .needs_cluster_lock = kAlways},
    kHealth,
    {.name = "verify",
     .summary = "check that the running components match the plan",
     .run = [](auto& p, auto& w) { prove_control_plane(p, read_only(w, p.aside.cri_socket)); },
     .skip_in_dry_run = true},
};

constexpr Row kUploadConfig[] = {
    {"kubeadm", "upload the ClusterConfiguration",
     [](auto& p, auto& w) {
       auto api = admin(p, w);
       upgrade_stored_configuration(p, api);
     }},
    {"kubelet", "upload the kubelet configuration",
     [](auto& p, auto& w) {
       auto api = admin(p, w);
       upgrade_stored_kubelet(p, api);
     }},
};

/// The note is a part of the transaction, so a rollback brings it back with the old version.
void upgrade_or_defer(Addon which, const UpgradePlan& plan, Client& api, Ports& ports) {
  const auto& addon = which == Addon::coredns ? kCoreDns : kKubeProxy;
  if (plan.defers_addons) return note_deferred_addon(addon, api);
  upgrade_addon(which, plan, api, ports.tell, ports.report);
  if (behind(plan, api).empty()) forget_deferred_addon(addon, api);
}

void upgrade_dns(const UpgradePlan& plan, Ports& ports) {
  auto api = admin_client(plan.api, ports.files, ordered_dial(ports), ports.clock);
  // The phases keep kubeadm's order. That of kube-proxy then only reports what it keeps.
  if (plan.proxy.wanted && plan.runs_proxy_phase && !plan.defers_addons &&
      replaces_proxy_first(api) && behind(plan, api).empty())
    upgrade_addon_objects(Addon::kube_proxy, plan, api, ports.tell);
  upgrade_or_defer(Addon::coredns, plan, api, ports);
}

void upgrade_proxy(const UpgradePlan& plan, Ports& ports) {
  auto api = admin_client(plan.api, ports.files, ordered_dial(ports), ports.clock);
  upgrade_or_defer(Addon::kube_proxy, plan, api, ports);
}

constexpr Row kAddons[] = {
    {.name = "coredns",
     .summary = "upgrade CoreDNS",
     .run = upgrade_dns,
     .wanted = [](auto& p) { return p.coredns.wanted; }},
    {.name = "kube-proxy",
     .summary = "upgrade kube-proxy",
     .run = upgrade_proxy,
     .wanted = [](auto& p) { return p.proxy.wanted; }},
};

void check_and_pull_images(const UpgradePlan& plan, Ports& ports) {
  if (plan.preflight) preflight("upgrade apply", *plan.preflight, upgrade_checks(), read_only(ports), ports.tell);
  provide_images(images_of_pods(plan), plan.aside.cri_socket, ports);
}

void grant_permissions(const UpgradePlan& plan, Ports& ports) {
  auto api = admin(plan, ports);
  grant_kubelet_access(plan, ports.files, api);
}

constexpr Row kUpgrade[] = {
    {.name = "preflight",
     .summary = "run preflight checks and pull images",
     .run = check_and_pull_images,
     .read_only = true},
    {.name = "backup",
     .summary = "back up etcd, keys and files, and verify the backup",
     .run = [](auto& p, auto& w) { back_up_before_upgrade(p, w.files, w.etcd, w.clock, w.tell); },
     .skip_in_dry_run = true},
    {"kubelet-access", "grant the API server's client certificate access to kubelets",
     grant_permissions},
    {"renew-certs",
     "renew the control plane's certificates",
     [](auto& p, auto& w) { renew_for_upgrade(p, w.files, w.clock, w.tell); },
     {},
     nullptr,
     [](auto& p) { return p.renew; }},
    {"kubeconfig",
     "point this node's kubelet to its own API server",
     [](auto& p, auto& w) { localise_kubelet(p, w.files); },
     {},
     nullptr,
     [](auto&) { return true; },
     true},
    {"control-plane", "replace etcd and the control plane", nullptr, kControlPlane},
    {"upload-config", "upload the configuration to the cluster", nullptr, kUploadConfig, nullptr,
     of_cluster},
    {"kubelet-config", "write the kubelet configuration",
     [](auto& p, auto& w) { upgrade_kubelet_config(p.kubelet, w.files); }},
    {"bootstrap-token", "update the permissions that the new version changes", grant_permissions,
     {}, nullptr, of_cluster},
    {"addon", "upgrade CoreDNS and kube-proxy", nullptr, kAddons},
    {"post-upgrade", "delete old upgrade backups",
     [](auto& p, auto& w) { prune_backups(p, w.files, w.tell); }},
};

constexpr Row kRollback[] = {
    {.name = "etcd-downgrade",
     .summary = "downgrade etcd's storage version",
     .run = [](auto& p, auto& w) { lower_etcd(p, w.files, w.etcd, w.clock, w.tell); },
     .needs_cluster_lock = kAlways},
    {.name = "control-plane",
     .summary = "restore files and static pods while the kubelet is stopped",
     .run = [](auto& p, auto& w) { put_back_node(p, w.files, w.system, runtime(p, w), w.http, w.tell); },
     .needs_cluster_lock = kAlways},
    kHealth,
    {"verify", "check that the previous components are running",
     [](auto& p, auto& w) { prove_version(p, p.spec.from, read_only(w, p.aside.cri_socket)); }},
    {"cluster", "restore the cluster's objects",
     [](auto& p, auto& w) { put_back_cluster(p, w.files, ordered_dial(w), w.tell); }},
};

}  // namespace

std::span<const Phase<UpgradePlan>> upgrade_table() { return kUpgrade; }
std::span<const Phase<UpgradePlan>> rollback_table() { return kRollback; }

}  // namespace kcluster
