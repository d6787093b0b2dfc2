#include "phases/reconfigure/move_node.h"

#include <fmt/format.h>
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "base/attempt.h"
#include "base/net.h"
#include "base/text.h"
#include "config/syntax.h"
#include "host/memory_files.h"
#include "host/system.h"
#include "kube/client.h"
#include "kube/kubeconfig.h"
#include "kube/kubelet_flag.h"
#include "kube/pod_command.h"
#include "kube/renamed_host.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "manifest/static_pod.h"
#include "node/api.h"
#include "observe/cluster_node.h"
#include "observe/endpoint_node.h"
#include "observe/membership.h"
#include "observe/node.h"
#include "phases/reconfigure/address.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/endpoint.h"
#include "phases/reconfigure/journal.h"
#include "phases/reconfigure/next_steps.h"
#include "phases/reconfigure/plan/change.h"
#include "phases/reconfigure/report/reconfigure.h"
#include "plan/machines/differences.h"
#include "plan/reconfigure/endpoint.h"
#include "ports/ports.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

std::vector<std::string> own_addresses(const System& system) {
  std::vector<std::string> addresses;
  for (const auto& each : system.facts().addresses)
    if (each.up && !each.loopback) addresses.push_back(each.ip);
  return addresses;
}

bool is_own(const std::string& address, const System& system) {
  return std::ranges::count(own_addresses(system), address) > 0;
}

/// In its canonical form.
std::string require_own(const std::string& address, const System& system) {
  const auto ip = parse_ip(address);
  if (ip && is_own(ip->text(), system)) return ip->text();
  throw Error(ip ? address + " is not an address of this machine"
                 : "invalid IP address \"" + address + "\"",
              "run `kcluster reconfigure address ADDRESS` with one of: " +
                  join(own_addresses(system), ", "),
              Exit::usage);
}

void refuse_cluster_ranges(const std::string& address, const Files& files) {
  for (const auto& [component, flag] : {std::pair{"kube-apiserver", "service-cluster-ip-range"},
                                        std::pair{"kube-controller-manager", "cluster-cidr"}})
    for (const auto& range :
         parse_cidrs(flag_value(component_command(component, files), flag).value_or(""))
             .value_or(std::vector<Cidr>{}))
      if (range.contains(*parse_ip(address)))
        throw Error(fmt::format("{} overlaps the cluster's range {}", address, range.text()),
                    "give the machine an address outside the pod and service ranges", Exit::usage);
}

/// Without --node-ip, the kubelet registers the address of the default route.
void pin_node_address(const std::string& address, const Ports& ports, Files& draft) {
  if (kubelet_flag(draft, "--node-ip").value.empty() &&
      address != default_address(ports.files, ports.system.facts()))
    add_kubelet_flag("--node-ip=" + address, draft);
}

void draft_control_plane(const AddressOptions& options, const Ports& ports, Files& draft,
                         NodeChange& change) {
  const auto from = observe_membership(ports.files).control_plane->local_api.advertise_address;
  const auto to = require_own(options.address.empty() ? from : options.address, ports.system);
  if (!options.address.empty()) pin_node_address(to, ports, draft);
  if (to == from) return;
  if (const auto old = parse_ip(from); !old || old->family != parse_ip(to)->family)
    throw Error(fmt::format("{} is not of the same IP family as \"{}\"", to, from),
                "choose an address of the service range's family", Exit::usage);
  refuse_cluster_ranges(to, ports.files);
  move_control_plane(from, to, draft, ports.clock.now());
  move_kubelet(from, to, draft);
  change.address_before = from;
  change.address_after = to;
  change.forward_only = !is_own(from, ports.system);
}

void draft_worker(const AddressOptions& options, const Ports& ports, Files& draft) {
  if (!options.address.empty()) {
    const auto to = require_own(options.address, ports.system);
    move_kubelet("", to, draft);
    pin_node_address(to, ports, draft);
  }
  for (const auto& address : split(kubelet_flag(draft, "--node-ip").value, ','))
    if (const auto ip = parse_ip(address); ip && !ip->unspecified())
      require_own(address, ports.system);
}

/// By its address, or over loopback as Kubespray has it.
bool is_own_server(const std::string& server, const SeenEndpointNode& node) {
  constexpr std::string_view kScheme = "https://";
  if (!node.control_plane || !server.starts_with(kScheme)) return false;
  const auto named = parse_host_port(server.substr(kScheme.size()));
  return server == node.local_url ||
         (named && is_loopback_host(named->host) && node.local_url.ends_with(":" + named->port));
}

/// A control plane's own components keep using its own API server.
void draft_endpoint(const std::string& endpoint, const Ports& ports, Files& draft) {
  const auto plan = plan_endpoint(endpoint, observe_endpoint_node(draft));
  for (const auto* path : kControlPlaneKubeconfigs)
    edit_file(draft, path, [&](const std::string& text) {
      return is_own_server(read_kubeconfig(path, draft).server, plan.node)
                 ? text
                 : with_server(text, path, plan.url);
    });
  if (plan.node.control_plane) name_in_certificate(plan, draft, ports.clock.now());
}

/// Whether the cluster knows this worker by an address that it no longer has, or not by `wanted`.
bool is_registered_elsewhere(const std::string& name, const std::string& wanted, const Ports& ports,
                             const Files& draft) {
  const auto node = attempt([&] {
    return Client(ports.http(own_endpoint(draft))).get("/api/v1/nodes/" + name).value_or(Json());
  });
  if (!node)
    throw Error("the cluster cannot be reached: " + node.why,
                "if the control plane moved too, move it first, then add --endpoint HOST:PORT");
  const auto known = internal_address(*node);
  return !is_own(known, ports.system) || (!wanted.empty() && known != wanted);
}

NodeChange plan_move(const AddressOptions& options, Runner& runner) {
  const auto& ports = runner.observed();
  auto change = new_change(options, 1, runner);
  MemoryFiles draft(&ports.files);
  if (change.control_plane)
    draft_control_plane(options, ports, draft, change);
  else
    draft_worker(options, ports, draft);
  if (!options.endpoint.empty()) draft_endpoint(options.endpoint, ports, draft);
  keep_registered_name(ports.system.facts().hostname, draft, ports.tell);
  take_draft(draft, ports.files, change);
  const bool stale =
      !change.control_plane && is_registered_elsewhere(change.node, options.address, ports, draft);
  change.kubelet = change.proxy = stale || !change.files.empty();
  if (!change.control_plane) change.forward_only = true;
  if (renamed_host(ports.files, ports.system.facts().hostname)) {  // its static pods may run twice
    change.forward_only = true;
    change.restarts.pods.clear();
    for (const auto* pod : kControlPlanePods)
      if (ports.files.look(manifest_path(pod))) change.restarts.pods.emplace_back(pod);
  }
  return change;
}

}  // namespace

void move_node(const AddressOptions& options, const Approve& approve, Runner& runner) {
  auto& ports = runner.observed();
  auto done = resume_change(options, runner);
  const auto change = plan_move(options, runner);
  refuse_unsafe_restart({change}, ports);
  ports.report.results.push_back(change_result(change, 0));
  if (!change.empty() && approve("Apply this?")) {
    if (!change.address_after.empty()) runner.invalidate_rollbacks();
    apply_change({change}, runner);
    done = change;
  }
  ports.report.results.push_back({"applied", done.has_value(), ""});
  if (done) ports.report.results.push_back(steps_after_move(*done, ports));
}

}  // namespace kcluster
