#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "diagnosis/component_proof.h"
#include "diagnosis/proofs.h"
#include "kubernetes/control_plane.h"

namespace kcluster {
namespace {

constexpr const char* kServer = "kube-apiserver";
constexpr const char* kProxy = "kube-proxy";
constexpr const char* kDns = "kube-dns";  // k8s-app of CoreDNS, too

/// It has not begun to run, for which a node without a pod network is reason enough.
bool awaits_network(const Examination& seen, const Examination::Pod& pod) {
  constexpr const char* kWaiting[] = {"ContainerCreating", "it is Pending", "untolerated taint",
                                      "NetworkNotReady", "network is not ready"};
  return lacks_pod_network(seen) &&
         std::any_of(std::begin(kWaiting), std::end(kWaiting),
                     [&](const char* word) { return pod.why.find(word) != std::string::npos; });
}

MaybeProof pods_of(const Examination& seen, const std::string& app, const std::string& what,
                   const std::string& remedy) {
  Proof proof{app, what, {}, remedy};
  for (const auto& pod : seen.api.pods)
    if (pod.app == app && !awaits_network(seen, pod))
      proof.shown_by.push_back(pod.name + ": " + pod.why);
  if (proof.shown_by.empty()) return std::nullopt;
  return proof;
}

/// An addon's container on this node; the API server may not be there to tell of its pod.
MaybeProof exited_here(const Examination& seen, const std::string& name) {
  const auto* found = seen.told.find(name);
  if (!found || found->container.state != Container::State::exited ||
      found->container.exit_code == 0)
    return std::nullopt;
  Proof proof{name, "it has " + state_in_words(found->container), {}, component_remedy(name)};
  if (!found->log.empty()) proof.shown_by.push_back(found->log.back());
  return proof;
}

MaybeProof proof_of(std::vector<Finding> findings, Finding::Weight weight) {
  std::erase_if(findings, [&](const Finding& each) { return each.weight != weight; });
  return kcluster::proof_of(findings);
}

}  // namespace

MaybeProof proof_of(const std::vector<Finding>& findings) {
  if (findings.empty()) return std::nullopt;
  Proof proof{findings.front().name, findings.front().what, {}, findings.front().remedy};
  for (const auto& further : std::span(findings).subspan(1)) proof.shown_by.push_back(further.what);
  return proof;
}

MaybeProof prove_left_rules(const Examination& seen) { return proof_of(seen.leftovers, Finding::Weight::error); }

MaybeProof prove_left_secrets(const Examination& seen) { return proof_of(seen.leftovers, Finding::Weight::warning); }

MaybeProof prove_suspended_webhooks(const Examination& seen) { return proof_of(seen.api.leftovers, Finding::Weight::error); }

MaybeProof prove_held_workloads(const Examination& seen) { return proof_of(seen.api.leftovers, Finding::Weight::warning); }

MaybeProof prove_starting(const Examination& seen) {
  Proof proof;
  Seconds longest{0};
  for (const auto& each : seen.manifests)
    if (const auto since = starting_since(seen, each.component)) {
      proof.subject += (proof.subject.empty() ? "" : ", ") + each.component;
      proof.shown_by.push_back(
          fmt::format("{} has been starting for {} s", each.component, since->count()));
      longest = std::max(longest, *since);
    }
  if (proof.subject.empty()) return std::nullopt;
  proof.what = fmt::format("starting for {} s", longest.count());
  proof.remedy =
      "wait: after a boot this can take a few minutes, and etcd waits for its other members; then "
      "run `kcluster doctor` again";
  return proof;
}

MaybeProof prove_late(const Examination& seen) {
  if (seen.late.empty()) return std::nullopt;
  Proof proof{seen.late.front().name,
              seen.late.front().why + ", which says nothing about its health",
              {},
              ""};
  for (const auto& each : seen.late) proof.shown_by.push_back(each.name + ": " + each.why);
  proof.remedy =
      "run `kcluster doctor` again; if this persists, check what keeps the machine busy: `uptime; "
      "ps -eo pcpu,pmem,args --sort=-pcpu | head`";
  return proof;
}

MaybeProof prove_api_down(const Examination& seen) {
  if (seen.role == Examination::Role::none || !seen.api.unready.empty()) return std::nullopt;
  if (seen.role == Examination::Role::control_plane) return component_down(seen, kServer);
  if (!seen.api.server.empty() || seen.api.silence.empty()) return std::nullopt;
  return Proof{kServer,
               "this node cannot reach it",
               {seen.api.silence, std::string("its address comes from ") + paths::kubelet_conf},
               "check that the control plane is running (`kcluster doctor` there), and the path to "
               "it: route, firewall, load balancer, DNS name; if it has a new address: `kcluster "
               "reconfigure address --endpoint HOST:PORT`"};
}

MaybeProof prove_api_unready(const Examination& seen) {
  if (seen.api.unready.empty() || starting_since(seen, kServer)) return std::nullopt;
  // With a wrong probe it does not count as starting, but its checks still need their time.
  if (time_since_start(seen, kServer)) return std::nullopt;
  return Proof{kServer,
               "failing checks of /readyz: " + join(seen.api.unready, ", "),
               {},
               "`kubectl get --raw '/readyz?verbose'` shows what the failing check waits for"};
}

MaybeProof prove_api_refuses(const Examination& seen) {
  if (seen.api.refusal.empty()) return std::nullopt;
  if (seen.role == Examination::Role::worker)
    return Proof{seen.api.server,
                 "it rejects the credentials in this node's kubeconfig",
                 {seen.api.refusal},
                 "check the clock; if it is correct, " + new_worker_kubeconfig(seen)};
  return Proof{seen.api.server,
               "it rejects the credentials in this node's kubeconfig",
               {seen.api.refusal},
               "`kcluster certs renew all` (renews a control plane's kubeconfigs); also check the "
               "clock and the CA that the API server trusts (--client-ca-file)"};
}

MaybeProof prove_managers(const Examination& seen) {
  if (seen.role != Examination::Role::control_plane) return std::nullopt;
  MaybeProof all;
  for (const auto* name : kElectedComponents) {
    auto proof = component_down(seen, name);
    if (!proof) continue;
    if (!all) {
      all = std::move(proof);
      continue;
    }
    all->subject += ", " + proof->subject;
    all->shown_by.insert(all->shown_by.end(), proof->shown_by.begin(), proof->shown_by.end());
  }
  return all;
}

MaybeProof prove_webhooks(const Examination& seen) {
  if (seen.api.dead_webhooks.empty()) return shown_in_lines("webhook", seen);
  Proof proof{seen.api.dead_webhooks.front().name,
              "requests that match it fail (failurePolicy: Fail)",
              {},
              ""};
  for (const auto& each : seen.api.dead_webhooks) {
    proof.shown_by.push_back(each.what);
    proof.remedy += (proof.remedy.empty() ? "" : "; ") + each.remedy;
  }
  return proof;
}

MaybeProof prove_unavailable_apis(const Examination& seen) {
  return proof_of(seen.api.unavailable_apis);
}

MaybeProof prove_network_pods(const Examination& seen) { return proof_of(seen.api.network_pods); }

MaybeProof prove_firewall_down(const Examination& seen) { return proof_of(seen.api.firewall); }

MaybeProof prove_two_networks(const Examination& seen) { return proof_of(seen.api.two_networks); }

MaybeProof prove_unenforced_policies(const Examination& seen) {
  return proof_of(seen.api.unenforced_policies);
}

MaybeProof prove_kubelet_access(const Examination& seen) {
  return proof_of(seen.api.unreachable_kubelets);
}

MaybeProof prove_shared_address(const Examination& seen) {
  return proof_of(seen.api.shared_addresses);
}

MaybeProof prove_shared_pod_address(const Examination& seen) {
  return proof_of(seen.api.shared_pod_addresses);
}

MaybeProof prove_api_balancer(const Examination& seen) {
  if (auto proof = prove_unstartable(seen, Service::Kind::api_balancer)) return proof;
  return seen.api_balancer_fault ? proof_of({*seen.api_balancer_fault}) : std::nullopt;
}

MaybeProof prove_refused_static_pods(const Examination& seen) {
  return proof_of(seen.refused_static_pods);
}

MaybeProof prove_foreign_virtual_ip(const Examination& seen) {
  return seen.foreign_virtual_ip ? proof_of({*seen.foreign_virtual_ip}) : std::nullopt;
}

MaybeProof prove_returned_control_plane(const Examination& seen) {
  return proof_of(seen.api.returned_control_planes);
}

MaybeProof prove_virtual_ip_conflict(const Examination& seen) {
  return seen.virtual_ip_conflict ? proof_of({*seen.virtual_ip_conflict}) : std::nullopt;
}

MaybeProof prove_unregistered(const Examination& seen) {
  if (seen.role == Examination::Role::none || seen.api.node.registered) return std::nullopt;
  return Proof{
      seen.node,
      "the cluster has no node with that name",
      {},
      "`systemctl restart kubelet` registers it; if it does not: `journalctl -u kubelet -n "
      "50` (name, --register-node, RBAC, webhooks)"};
}

// Without a pod network that is all that the kubelet means, and it is told already.
MaybeProof prove_not_ready(const Examination& seen) {
  if (seen.api.node.ready) return std::nullopt;
  if (lacks_pod_network(seen) && seen.api.node.why.find("etwork") != std::string::npos)
    return std::nullopt;
  return Proof{seen.node,
               "the cluster reports this node as NotReady",
               {seen.api.node.why},
               "see the kubelet's journal: `journalctl -u kubelet -n 50`"};
}

MaybeProof prove_proxy_server(const Examination& seen) {
  return seen.api.proxy_server ? proof_of({*seen.api.proxy_server}) : std::nullopt;
}

MaybeProof prove_proxy(const Examination& seen) {
  if (auto proof = exited_here(seen, kProxy)) return proof;
  return pods_of(
      seen, kProxy, "Services cannot be reached from nodes where it is not ready",
      "`kubectl -n kube-system logs -l k8s-app=kube-proxy --tail 20`; its configuration is "
      "the ConfigMap kube-system/kube-proxy");
}

MaybeProof prove_dns(const Examination& seen) {
  if (auto proof = exited_here(seen, "coredns")) return proof;
  return pods_of(
      seen, kDns, "names in the cluster may not resolve",
      "`kubectl -n kube-system logs -l k8s-app=kube-dns --tail 20`; its configuration is "
      "the ConfigMap kube-system/coredns");
}

MaybeProof prove_other_pods(const Examination& seen) {
  Proof proof;
  for (const auto& pod : seen.api.pods) {
    if (pod.app == kProxy || pod.app == kDns || awaits_network(seen, pod)) continue;
    if (proof.subject.empty()) proof.subject = pod.name;
    proof.shown_by.push_back(pod.name + ": " + pod.why);
  }
  if (proof.shown_by.empty()) return std::nullopt;
  proof.what = "it is not ready";
  proof.remedy = "`kubectl -n kube-system describe pod " + proof.subject + "`";
  return proof;
}

}  // namespace kcluster
