#include <algorithm>

#include "audit/rows.h"
#include "audit/verdicts.h"
#include "base/text.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

/// Plugins of pod networks that hold packets against NetworkPolicies.
constexpr const char* kWatchful[] = {"calico", "cilium-cni", "antrea", "weave-net",
                                     "ovn-k8s-cni-overlay"};

Verdict keeps_policies(const AuditEvidence& seen) {
  if (!seen.cni_fault.empty()) return unknown(seen.cni_fault);
  if (seen.cni_file.empty()) return unneeded("there is no pod network yet");
  const auto words = seen.cni_file + ": " + join(seen.cni_types, ", ");
  if (!seen.pods_on_bridge.empty())
    return unmet({words, "still on kcluster's bridge network, where no policy protects them: " +
                             join(seen.pods_on_bridge, ", ")},
                 "finish the move to the new network; this command says how:", "kcluster status\n");
  if (seen.has_seen_denial) return met(words + "; `kcluster check` saw a policy deny a connection");
  const auto is_used = [&](const char* plugin) { return std::ranges::count(seen.cni_types, plugin) > 0; };
  if (seen.has_firewall || std::ranges::any_of(kWatchful, is_used))
    return unknown(words +
                   ": it claims to, but no denied connection was seen on this node since "
                   "its boot; `kcluster check` tries one");
  const bool own = seen.cni_file == paths::cni_config;
  return unmet({words + (own ? ": kcluster's bridge network does not enforce them"
                             : ": it is not known to enforce them")},
               own ? "to isolate pods, set `networkPolicies: true` in the Machines file, and run `kcluster "
                     "apply`; `kcluster config print machines` prints that file; existing policies:"
                   : "to isolate pods, install a pod network that enforces them, such as Calico or "
                     "Cilium; existing policies:",
               "kubectl get networkpolicies -A\n");
}

constexpr AuditRow kNetworkRows[] = {
    {"5.3.1", "the pod network enforces NetworkPolicies", AuditRow::Weight::warning, keeps_policies,
     "otherwise every pod can reach every other pod, whatever the policies say"},
};

}  // namespace

std::span<const AuditRow> network_rows() { return kNetworkRows; }

}  // namespace kcluster
