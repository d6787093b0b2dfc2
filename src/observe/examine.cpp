#include "observe/examine.h"

#include <future>

#include "base/attempt.h"
#include "base/text.h"
#include "kube/renamed_host.h"
#include "kubernetes/apparmor.h"
#include "kubernetes/paths.h"
#include "observe/examine_parts.h"
#include "observe/node.h"
#include "observe/services.h"
#include "observe/static_pods.h"
#include "status/api_balancer.h"
#include "status/components.h"
#include "status/leftovers.h"
#include "status/replaced.h"
#include "status/virtual_ip.h"

namespace kcluster {
namespace {

constexpr const char* kKubelet = "kubelet";

std::string own_name(const ReadPorts& ports, const Facts& machine) {
  const auto known = registered_name(ports.files);
  return known ? *known : lower(machine.hostname);
}

/// Those with a health endpoint, on this node.
std::vector<ComponentStatus> components(const ReadPorts& ports, const std::string& node) {
  return own_components({ports}, node);
}

void take_components(const std::vector<ComponentStatus>& all, Examination& seen) {
  for (const auto& each : all) {
    if (each.late) seen.late.push_back({each.name, each.why});
    const auto why = each.well || each.late ? "" : each.why.empty() ? "it is unhealthy" : each.why;
    if (each.name == kKubelet)
      seen.kubelet.unwell = why;
    else
      seen.components.push_back({each.name, why, each.refuses_anonymous});
  }
}

template <class Part>
void note(const Part& part, Examination& seen) {
  seen.unseen.insert(seen.unseen.end(), part.unseen.begin(), part.unseen.end());
  seen.late.insert(seen.late.end(), part.late.begin(), part.late.end());
}

std::vector<Finding> refused_static_pods(const ReadPorts& ports) {
  const auto pods = static_pods_with_references(ports.files);
  const auto version = pods.empty() ? std::nullopt : kubelet_version(ports.system);
  if (!version || !refuses_references(*version)) return {};
  std::vector<Finding> refused;
  for (const auto& each : pods)
    refused.emplace_back(refused_static_pod(each, *version)).name = each.path;
  return refused;
}

/// With auditd, the kernel's audit records reach the journal another way.
std::vector<std::string> denied_signals(const System& system) {
  auto lines =
      read_journal({"--boot", "--since=-10min", "_TRANSPORT=kernel", "_TRANSPORT=audit"}, system);
  std::erase_if(lines, std::not_fn(apparmor::is_stacked_denial));
  return lines;
}

void look_at_machine(const ReadPorts& ports, Examination& seen) {
  seen.kernel = examine_kernel(ports.files);
  seen.kernel.drops_forwarded = drops_forwarded_packets(ports.system);
  if (ports.files.look(apparmor::restriction))
    seen.kernel.denied_signals = denied_signals(ports.system);
  seen.virtual_ip_conflict = virtual_ip_conflict(ports.files, ports.system);
  seen.foreign_virtual_ip =
      attempt([&] { return foreign_virtual_ip(ports); }).value.value_or(std::nullopt);
  if (const auto fault = api_balancer_fault(ports); fault && fault->weight == Finding::Weight::error)
    seen.api_balancer_fault = fault;
  else if (fault)
    seen.unseen.push_back("the API balancer: " + fault->what + "; " + fault->remedy);
  seen.services = observe_services(ports.files, ports.system, seen.now);
  seen.refused_static_pods = refused_static_pods(ports);
  seen.leftovers = node_leftovers(ports.files, ports.system, seen.now);
  seen.disks = examine_disks(ports.files, ports.system, seen.unseen);
  if (ports.files.look(paths::rest)) seen.at_rest = paths::rest;
  if (seen.role == Examination::Role::control_plane)
    seen.manifests = examine_manifests(ports.files);
  if (seen.role != Examination::Role::none)
    seen.strays = examine_strays(ports.files, seen.role, seen.unseen);
  if (const auto renamed = renamed_host(ports.files, seen.machine.hostname))
    seen.renamed = {renamed->registered, renamed->what(), renamed->remedy()};
  seen.certificates = examine_certificates(ports.files, seen.role);
}

}  // namespace

Examination examine(const ReadPorts& ports) {
  Examination seen;
  seen.now = ports.clock.now();
  seen.machine = ports.system.facts();
  seen.role = examine_role(ports.files);
  seen.node = own_name(ports, seen.machine);
  const auto in_thread = std::launch::async;
  auto runtime = std::async(in_thread, [&] { return examine_runtime(ports); });
  auto etcd = std::async(in_thread, [&] { return examine_etcd(ports); });
  auto api = std::async(in_thread, [&] { return examine_api(ports, seen.role, seen.node); });
  auto own = std::async(in_thread, [&] { return components(ports, seen.node); });
  auto version = std::async(in_thread, [&] {
    return attempt([&] { return installed_kubelet(ports.files, ports.system); }).value.value_or("");
  });
  seen.kubelet = examine_kubelet(ports, seen.unseen);
  look_at_machine(ports, seen);
  auto runtime_side = runtime.get();
  auto etcd_side = etcd.get();
  auto api_side = api.get();
  take_components(own.get(), seen);
  note(runtime_side, seen);
  note(etcd_side, seen);
  note(api_side, seen);
  seen.runtime = std::move(runtime_side.runtime);
  seen.cni = examine_cni(ports.files, seen.runtime.plugin_directories);
  seen.told = std::move(runtime_side.told);
  tell_crashes(runtime_side.crashes, seen);
  seen.kubelet.active = seen.told.kubelet_active;
  seen.etcd = std::move(etcd_side.etcd);
  seen.api = std::move(api_side.api);
  seen.kubelet.installed_version = version.get();
  if (seen.role != Examination::Role::none) examine_starts(ports, seen);
  if (seen.role == Examination::Role::none)
    seen.unseen.push_back(
        seen.kubelet.unit_file.empty()
            ? "the cluster: this node is not in one"
            : "the cluster: this node is not in one; until kcluster init or join has configured "
              "the kubelet, it is normal that it keeps restarting");
  return seen;
}

}  // namespace kcluster
