#include <fmt/format.h>

#include <algorithm>

#include "base/net.h"
#include "base/shell.h"
#include "base/text.h"
#include "diagnosis/proofs.h"
#include "kubernetes/pod_networks.h"
#include "kubernetes/remedy_commands.h"

namespace kcluster {
namespace {

MaybeProof proof_if(const std::optional<Finding>& finding, Finding::Weight weight) {
  return finding && finding->weight == weight ? proof_of({*finding}) : std::nullopt;
}

/// Whether a pod on this node, or kcluster itself, looks after that CNI configuration.
bool is_maintained(const std::string& name, const std::vector<std::string>& agents) {
  return name == cni::bridge_file || std::ranges::any_of(agents, [&](const std::string& pod) {
           return std::ranges::any_of(split(pod, '-'), [&](const std::string& word) {
             return word.size() > 3 && word != "kube" && name.find(word) != name.npos;
           });
         });
}

}  // namespace

MaybeProof prove_forbidden_administrator(const Examination& seen) {
  auto proof = proof_if(seen.api.forbidden, Finding::Weight::error);
  if (proof)
    for (const auto& each : seen.api.workloads.missing_objects)
      proof->shown_by.push_back(each.what);
  return proof;
}

MaybeProof prove_missing_objects(const Examination& seen) {
  const auto& missing = seen.api.workloads.missing_objects;
  auto proof = proof_of(missing);
  if (missing.size() > 1)
    proof->remedy = fmt::format("`{} --missing-objects`", remedy_commands::revert);
  for (const auto& each : missing)
    if (each.name == "kube-proxy")
      proof->also_explains.insert(proof->also_explains.end(), {"proxy", "dns", "pods"});
    else if (each.name == "DNS")
      proof->also_explains.insert(proof->also_explains.end(), {"dns", "cluster-dns"});
    else if (each.what.find("system:kube-") != std::string::npos)
      proof->also_explains.insert(proof->also_explains.end(), {"managers", "not-scheduled"});
  return proof;
}

MaybeProof prove_dns_scaled_to_zero(const Examination& seen) {
  return proof_if(seen.api.workloads.dns_scaled_to_zero, Finding::Weight::error);
}

MaybeProof prove_broken_addons(const Examination& seen) {
  return proof_of(seen.api.workloads.broken_addons);
}

// An address outside the Services' range, as that of a node-local cache, is somebody's choice.
MaybeProof prove_cluster_dns(const Examination& seen) {
  const auto& workloads = seen.api.workloads;
  const auto& own = seen.kubelet.cluster_dns;
  const auto address = parse_ip(own);
  if (!address || workloads.dns_address.empty() ||
      std::ranges::count(workloads.system_service_addresses, own) > 0 ||
      std::ranges::none_of(split(seen.api.service_subnet, ','), [&](const std::string& range) {
        const auto cidr = parse_cidr(range);
        return cidr && cidr->contains(*address);
      }))
    return std::nullopt;
  return Proof{seen.kubelet.config_file,
               fmt::format("its clusterDNS is {}, but the cluster's DNS Service has {}", own,
                           workloads.dns_address),
               {},
               fmt::format("`sed -i.bak 's/\\b{}\\b/{}/' {} && systemctl restart kubelet`; pods "
                           "keep the old address until they are recreated",
                           own, workloads.dns_address, shell_word(seen.kubelet.config_file))};
}

MaybeProof prove_cni_shadowed(const Examination& seen) {
  const auto& agents = seen.api.workloads.network_agents;
  const auto& names = seen.cni.file_names;
  const auto own = std::ranges::find_if(
      names, [&](const std::string& name) { return agents && is_maintained(name, *agents); });
  if (own == names.end() || own == names.begin()) return std::nullopt;
  std::string stale;
  for (const auto& name : std::span(names.begin(), own)) {
    if (network_of_cni_file(name).empty() && seen.sandbox_error.empty()) return std::nullopt;
    stale += shell_word(std::string(cni::directory) + "/" + name) + " ";
  }
  // A new network's agent writes its file before the old one is gone, and has a name of its own.
  if (*own == cni::bridge_file && !agents->empty()) return std::nullopt;
  Proof proof{seen.cni.configuration,
              fmt::format("the runtime uses it instead of the cluster's {}, but no pod of that "
                          "network runs on this node",
                          *own),
              {},
              fmt::format("`mv --backup=numbered {}/root/`", stale)};
  if (!seen.sandbox_error.empty()) proof.shown_by.push_back(seen.sandbox_error);
  return proof;
}

MaybeProof prove_pod_sandbox(const Examination& seen) {
  if (lacks_pod_network(seen)) return std::nullopt;
  auto pods = seen.api.workloads.pods_without_sandbox;
  for (const auto& each : seen.api.pods)  // one that has run before is not Pending
    if (each.why.find("Failed to create pod sandbox") != std::string::npos)
      pods.push_back({{}, each.name, each.node, each.name + ": " + each.why, ""});
  if (seen.sandbox_error.empty() && pods.empty()) return std::nullopt;
  const bool is_here = !seen.sandbox_error.empty() || pods.front().place == seen.node;
  const auto node = is_here ? seen.node : pods.front().place;
  return Proof{node,
               "the runtime cannot create a sandbox for its pods",
               {seen.sandbox_error.empty() ? pods.front().what : seen.sandbox_error},
               is_here
                   ? fmt::format("correct what that error names; for details: `journalctl -u {} "
                                 "-n 50`",
                                 runtime_unit_of(seen))
                   : "on " + node + ": `kcluster doctor`"};
}

MaybeProof prove_unscheduled_pods(const Examination& seen) {
  const auto& pods = seen.api.workloads.unscheduled_pods;
  if (pods.empty()) return std::nullopt;
  Proof proof{
      "kube-scheduler",
      pods.front().what,
      {},
      "see the end of its log: `crictl logs --tail 50 $(crictl ps -aq --name kube-scheduler "
      "| head -n1)`"};
  if (const auto* own = seen.told.find("kube-scheduler"); own && !own->log.empty())
    proof.shown_by.push_back(own->log.back());
  return proof;
}

MaybeProof prove_no_schedulable_node(const Examination& seen) {
  return proof_if(seen.api.workloads.no_schedulable_node, Finding::Weight::error);
}

MaybeProof prove_all_cordoned(const Examination& seen) {
  return proof_if(seen.api.workloads.no_schedulable_node, Finding::Weight::warning);
}

// Those of kube-system have rows of their own.
MaybeProof prove_pending_pods(const Examination& seen) {
  auto pods = seen.api.workloads.pending_pods;
  std::erase_if(pods, [](const Finding& each) { return each.name.starts_with("kube-system/"); });
  if (lacks_pod_network(seen) || prove_no_schedulable_node(seen)) return std::nullopt;
  return proof_of(pods);
}

MaybeProof prove_user_kubeconfig(const Examination& seen) {
  return proof_if(seen.user_kubeconfig, Finding::Weight::error);
}

MaybeProof prove_no_user_kubeconfig(const Examination& seen) {
  return proof_if(seen.user_kubeconfig, Finding::Weight::warning);
}

}  // namespace kcluster
