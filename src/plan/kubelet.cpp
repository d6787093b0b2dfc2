#include "plan/kubelet.h"

#include "base/text.h"
#include "kubernetes/paths.h"
#include "kubernetes/traits.h"
#include "plan/images.h"
#include "plan/pods/args.h"

namespace kcluster {
namespace {

std::string taint_flag(const std::vector<Taint>& taints) {
  std::vector<std::string> out;
  for (const auto& t : taints)
    out.push_back(t.key + (t.value.empty() ? "" : "=" + t.value) + ":" + t.effect);
  return join(out, ",");
}

/// Each node has its own resolver, whatever the first one has stored for all: behind
/// systemd-resolved /etc/resolv.conf names a stub that pods cannot reach, and elsewhere the other
/// file is not there.
void set_resolver(Json& config, const Surroundings& around) {
  constexpr const char* resolved_conf = "/run/systemd/resolve/resolv.conf";
  const auto stored = config.find("resolvConf");
  if (stored != config.end() && *stored != resolved_conf) return;  // somebody's choice
  if (around.systemd_resolved)
    config["resolvConf"] = resolved_conf;
  else
    config.erase("resolvConf");
}

}  // namespace

KubeletPlan plan_kubelet(const Config& settled, const Surroundings& around, Tainting tainting) {
  const auto& node = settled.init.node;
  std::vector<Arg> defaults;
  if (tainting == Tainting::by_kubelet && node.taints && !node.taints->empty())
    defaults.push_back({"register-with-taints", taint_flag(*node.taints)});
  // The kubelet would otherwise register under the host name.
  const std::string name =
      last_value(node.kubelet_extra_args, "hostname-override").value_or(node.name);
  if (name != lower(trim(around.hostname))) defaults.push_back({"hostname-override", name});
  if (!around.node_ip.empty()) defaults.push_back({"node-ip", around.node_ip});
  KubeletPlan plan;
  plan.socket_is_local = gate_enabled(settled.cluster.feature_gates, kLocalSocketGate,
                                      settled.cluster.kubernetes_version);
  if (!plan.socket_is_local) defaults.push_back({"container-runtime-endpoint", node.cri_socket});
  plan.minor = settled.cluster.kubernetes_version.value().value_or(Version()).minor;
  plan.has_pause_flag = does(settled.cluster.kubernetes_version, Trait::pause_image_flag);
  if (plan.has_pause_flag)
    defaults.push_back({"pod-infra-container-image", pause_image(settled.cluster)});
  plan.config = settled.kubelet;
  set_resolver(plan.config, around);
  plan.config.merge_patch(around.kubelet_overrides);
  plan.cri_socket = node.cri_socket;
  plan.flags = flags(std::move(defaults), node.kubelet_extra_args);
  plan.pki_folder = last_value(node.kubelet_extra_args, "cert-dir").value_or(paths::kubelet_pki);
  plan.patches = around.patches;
  return plan;
}

}  // namespace kcluster
