#include "phases/overview/observe/audit.h"

#include "base/attempt.h"
#include "base/text.h"
#include "kube/kubelet_access.h"
#include "kubernetes/firewall.h"
#include "kubernetes/paths.h"
#include "kubernetes/pod_networks.h"
#include "observe/bridge_pods.h"
#include "observe/examine_parts.h"
#include "observe/node.h"
#include "phases/overview/observe/audit_parts.h"

namespace kcluster {
namespace {

using Role = AuditEvidence::Role;

constexpr std::chrono::milliseconds kPatience{10000};  // of one answer

Role role_here(const Files& files) {
  switch (examine_role(files)) {
    case Examination::Role::control_plane:
      return Role::control_plane;
    case Examination::Role::worker:
      return Role::worker;
    case Examination::Role::none:
      break;
  }
  return Role::none;
}

std::string own_name(const ReadPorts& ports) {
  const auto known = attempt([&] { return kubelet_access(ports.files).node; });
  return known ? *known : lower(ports.system.facts().hostname);
}

void look_at_network(const ReadPorts& ports, AuditEvidence& seen) {
  const auto& files = ports.files;
  const auto cni = examine_cni(files);
  seen.cni_file = cni.configuration;
  seen.cni_types = cni.types;
  if (!cni.fault.empty()) seen.cni_fault = cni.configuration + ": " + cni.fault;
  seen.has_firewall = files.look(firewall::guard_path).has_value();
  seen.has_seen_denial = files.read(cni::seen_to_enforce) == cni.configuration;
  if (cni.configuration == paths::cni_config || !files.look(cni::bridge_addresses)) return;
  const auto pods =
      attempt([&] { return pods_on_bridge(files, *ports.cri(kubelet_socket(files))); });
  for (const auto& pod : pods.value.value_or(std::vector<Sandbox>()))
    if (pod.ready) seen.pods_on_bridge.push_back(pod.namespace_ + "/" + pod.name);
}

/// A worker has no administrator's kubeconfig, which is as it is to be.
void look_at_cluster(const ReadPorts& ports, const Attempt<Kubeconfig>& user, AuditEvidence& seen) {
  auto& cluster = seen.cluster;
  if (!user) {
    if (seen.role == Role::control_plane)
      cluster.silence = user.why;
    else
      cluster.unneeded = "the cluster is only audited on a control plane, or with --kubeconfig";
    return;
  }
  auto peer = endpoint(*user);
  peer.timeout = kPatience;
  const auto answer = attempt([&] { return ports.http(peer)->get("/version"); });
  if (!answer)
    cluster.silence = answer.why;
  else
    look_at_objects(Client(ports.http(peer)), cluster);
}

}  // namespace

AuditEvidence observe_audit(const ReadPorts& ports, const Attempt<Kubeconfig>& user) {
  AuditEvidence seen;
  seen.role = role_here(ports.files);
  seen.node = own_name(ports);
  if (seen.role == Role::control_plane) look_at_programs(ports.files, seen);
  if (seen.role != Role::none) {
    seen.kubelet = look_at_kubelet(ports.files, ports.system);
    look_at_files(ports.files, seen);
    look_at_network(ports, seen);
    seen.masters = masters_here(ports.files);
  }
  look_at_cluster(ports, user, seen);
  return seen;
}

}  // namespace kcluster
