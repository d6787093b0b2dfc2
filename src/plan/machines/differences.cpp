#include "plan/machines/differences.h"

#include <fmt/format.h>
#include <algorithm>
#include <functional>

#include "base/host_port.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/nodes.h"
#include "kubernetes/readiness.h"
#include "plan/machines/recovery.h"
#include "plan/machines/together.h"
#include "plan/pods/args.h"
#include "plan/pods/static_pod.h"

namespace kcluster {
namespace {

std::optional<Finding> half_rotated_cluster(const Survey& survey) {
  for (const auto& leader : survey.machines) {
    if (!leader.facts || leader.facts->changing_cas.empty()) continue;
    for (const auto& machine : survey.machines)
      if (machine.facts && share_a_pin(machine.facts->cas, leader.facts->changing_cas) &&
          !share_a_pin(machine.facts->cas, leader.facts->cas))
        return machine_fault(
            machine.spec.name, "it still has the CA that an unfinished rotation replaces",
            "finish that first: kcluster certs rotate-ca all --compromised -f " + survey.file_name);
  }
  return std::nullopt;
}

std::optional<Finding> identity_fault(const SeenMachine& machine,
                                      const std::vector<std::string>& cas) {
  const auto& spec = machine.spec;
  const auto& facts = *machine.facts;
  if (std::ranges::count(facts.addresses, spec.address) == 0)
    return machine_fault(spec.name, spec.address + " is not an address of this machine",
                         "use one of " + join(facts.addresses, ", ") +
                             "; an address only for ssh goes into ssh.host");
  if (facts.node.empty()) return std::nullopt;
  if (!share_a_pin(facts.cas, cas))
    return machine_fault(
        spec.name, fmt::format("it is node {} of another cluster, at {}", facts.node, facts.server),
        "check its address, or run `kcluster reset` there");
  if (facts.node != spec.name)
    return machine_fault(spec.name, "it is registered as " + facts.node,
                         "use that name: nodes cannot be renamed");
  if (machine.is_member() && spec.control_plane == facts.control_plane.empty())
    return machine_fault(
        spec.name, "it has the other role",
        "correct its role in the file; to change the role, remove it from the file, apply with "
        "--prune, then add it with its new role");
  return std::nullopt;
}

bool is_control_plane_host(const std::string& host, const Survey& survey) {
  return std::ranges::any_of(survey.machines, [&](const SeenMachine& each) {
    return each.spec.control_plane && (each.spec.address == host || each.spec.name == host);
  });
}

/// Whether that worker says that its API server is the endpoint or one of the control planes.
bool names_own_server(const SeenMachine& worker, const Survey& survey,
                      const std::string& endpoint) {
  const auto host = url_host(worker.facts->server);
  return host == split_host_port(endpoint).host || is_control_plane_host(host, survey);
}

/// A proxy on loopback counts as leading to the file's control planes, unless it is the API
/// balancer and names other servers.
bool has_proxy_to_own_server(const SeenMachine& worker, const Survey& survey) {
  const auto& servers = worker.facts->balanced_servers;
  return is_loopback_host(url_host(worker.facts->server)) &&
         (servers.empty() || std::ranges::any_of(servers, [&](const std::string& server) {
            return is_control_plane_host(split_host_port(server).host, survey);
          }));
}

/// For a worker that reaches its API on loopback, which leads to any cluster. Only the servers of
/// its API balancer say to which.
std::optional<Finding> loopback_worker_fault(const SeenMachine& worker, const Survey& survey) {
  const auto& servers = worker.facts->balanced_servers;
  if (!servers.empty() && has_proxy_to_own_server(worker, survey))
    return identity_fault(worker, worker.facts->cas);
  return machine_fault(
      worker.spec.name,
      fmt::format("its cluster cannot be verified: {} has none any more, and {}", survey.leader,
                  servers.empty()
                      ? worker.facts->server + " may lead to any"
                      : "its API balancer leads to other machines: " + join(servers, ", ")),
      "if it is the right machine, run `kcluster reset` there");
}

std::vector<std::string> nodes_outside(const MachinesFile& file, const Survey& survey,
                                       const std::function<bool(const Json&)>& is_wanted) {
  std::vector<std::string> names;
  for (const auto& [name, node] : survey.nodes)
    if (std::ranges::count(file.machines, name, &MachineSpec::name) == 0 && is_wanted(node))
      names.push_back(name);
  return names;
}

std::string restore_remedy(const Survey& survey) {
  return "restore a backup: `kcluster etcd restore --file " + survey.file_name + " BACKUP`";
}

/// No control plane has a cluster, but a worker still belongs to one at their address.
std::optional<Finding> reinstalled_control_plane(const Survey& survey,
                                                 const std::string& endpoint) {
  if (!survey.machine(survey.leader).facts->cas.empty()) return std::nullopt;
  for (const auto& worker : survey.machines)
    if (worker.is_member() &&
        (names_own_server(worker, survey, endpoint) || has_proxy_to_own_server(worker, survey)))
      return Finding{
          .name = survey.leader,
          .what = fmt::format("it has no cluster any more, but {} still belongs to the one at {}",
                              worker.spec.name, worker.facts->server),
          .remedy = restore_remedy(survey),
          .about = kAboutLoss};
  return std::nullopt;
}

/// A rehearsal has its original's CAs, so only the endpoint tells their nodes apart.
std::optional<Finding> copy_beside_original(const Survey& survey) {
  const auto copy = std::ranges::find_if(survey.machines, [](const SeenMachine& each) {
    return each.is_member() && is_rehearsal(each.facts->recovery);
  });
  if (copy == survey.machines.end()) return std::nullopt;
  for (const auto& other : survey.machines)
    if (other.is_member() && other.facts->server != copy->facts->server)
      return machine_fault(copy->spec.name,
                           fmt::format("it runs a rehearsal, but {} belongs to the cluster at {}",
                                       other.spec.name, other.facts->server),
                           "keep them in separate files, or remove the copy: `kcluster reset` on " +
                               copy->spec.name);
  return std::nullopt;
}

}  // namespace

std::string runtime_to_set_up(const MachinesFile& file, const SeenMachine& machine) {
  const auto& socket = file.config.init.node.cri_socket;
  const auto& present = machine.facts->cri_sockets;
  if (machine.is_member()) return "";
  if (!socket.empty()) return runtime_of_socket(socket);
  if (present.empty()) return machine.default_runtime;
  return present.size() == 1 ? runtime_of_socket(present[0]) : "";
}

std::string runtime_socket(const MachinesFile& file, const SeenMachine& machine) {
  if (machine.is_member()) return machine.facts->kubelet_socket;
  const auto& configured = file.config.init.node.cri_socket;
  return configured.empty() ? socket_of_runtime(runtime_to_set_up(file, machine)) : configured;
}

std::vector<std::string> missing_packages(const MachinesFile& file, const SeenMachine& machine) {
  std::vector<std::string> missing;
  if (machine.facts->lacks_libcurl) missing.emplace_back("libcurl4");
  const auto runtime = runtime_to_set_up(file, machine);
  if (!runtime.empty() &&
      std::ranges::count(machine.facts->cri_sockets, runtime, runtime_of_socket) == 0)
    missing.push_back(runtime);
  if (!machine.is_member() && machine.facts->kubelet != file.version())
    missing.emplace_back("kubelet");
  if (machine.spec.control_plane && !file.virtual_ip.empty() && !machine.facts->keepalived)
    missing.emplace_back("keepalived");
  if (file.has_api_balancer() && !machine.facts->haproxy &&
      (!machine.is_member() || machine.facts->server != api_balancer::url))
    missing.emplace_back("haproxy");
  if (file.is_offline() && !machine.facts->skopeo &&
      runtime_socket(file, machine).ends_with("/crio.sock"))
    missing.emplace_back("skopeo");
  // A member's kubelet comes back in the version that it had, which is a repair (phases/repair).
  for (const auto& fault : service_faults(machine.facts->services))
    if (const auto& service = *fault.service;
        !service.package.empty() && fault.unit.lost_program == service.program &&
        service.kind != Service::Kind::kubelet && std::ranges::count(missing, service.package) == 0)
      missing.emplace_back(service.package);
  return missing;
}

std::vector<std::string> packages_to_set_up(const MachinesFile& file, const SeenMachine& machine) {
  if (!file.install_packages) return {};
  auto packages = missing_packages(file, machine);
  const auto runtime = runtime_to_set_up(file, machine);
  if (!runtime.empty() && std::ranges::count(packages, runtime) == 0 &&
      machine.facts->unfinished == Unfinished::none && machine.unsupported_system.empty())
    packages.insert(packages.begin(), runtime);
  return packages;
}

std::string api_server_of(const MachinesFile& file, const MachineSpec& machine) {
  return host_port(machine.address, file.config.init.local_api.bind_port);
}

std::vector<std::string> running_api_servers(const MachinesFile& file, const Survey& survey) {
  std::vector<std::string> servers;
  for (const auto& machine : survey.machines)
    if (machine.spec.control_plane && machine.is_member() &&
        !machine.facts->advertise_address.empty())
      servers.push_back(
          host_port(machine.facts->advertise_address, file.config.init.local_api.bind_port));
  return servers;
}

std::string running_kubelet(const Json& node) {
  return string_in(node, "/status/nodeInfo/kubeletVersion");
}

std::string running_kubelet(const Survey& survey, const SeenMachine& machine) {
  return running_kubelet(survey.nodes.at(machine.spec.name));
}

std::vector<std::string> unlisted_nodes(const MachinesFile& file, const Survey& survey) {
  return nodes_outside(file, survey, std::not_fn(has_unmanaged_label));
}

std::vector<std::string> unmanaged_nodes(const MachinesFile& file, const Survey& survey) {
  return nodes_outside(file, survey, has_unmanaged_label);
}

std::vector<std::string> lost_control_planes(const MachinesFile& file, const Survey& survey) {
  auto lost = unlisted_nodes(file, survey);
  std::erase_if(lost, [&](const std::string& name) {
    const auto& node = survey.nodes.at(name);
    if (survey.unresponsive_members.contains(name)) return false;
    return !is_control_plane_node(node) || !readiness(node).unknown;
  });
  return lost;
}

bool has_predecessor(const Survey& survey, const SeenMachine& machine) {
  const auto& name = machine.spec.name;
  // A token lets its holder register under any name, so a worker cannot simply ask for another.
  const bool has_joined =
      survey.nodes.contains(name) && survey.records.contains(name) &&
      value_in(survey.records.at(name), "/uid") == value_in(survey.nodes.at(name), "/metadata/uid");
  const bool may_continue =
      machine.spec.control_plane || (survey.begun_joins.contains(name) && !has_joined);
  return machine.facts && !machine.is_member() &&
         (machine.facts->unfinished == Unfinished::none || !may_continue) &&
         (survey.nodes.contains(name) || survey.unresponsive_members.contains(name));
}

bool may_remove(const ApplyChoices& choices, const std::string& node) {
  return choices.prune || std::ranges::count(choices.replace, node) > 0;
}

bool has_lost_address(const SeenMachine& machine) {
  const auto ip = parse_ip(machine.facts->advertise_address);
  return ip && !ip->unspecified() &&
         std::ranges::count(machine.facts->addresses, ip->text()) == 0 &&
         machine.spec.address != ip->text();
}

bool needs_move(const MachinesFile& file, const Survey& survey, const SeenMachine& machine) {
  if (last_value(file.config.init.node.kubelet_extra_args, "node-ip")) return false;
  const auto& node = survey.nodes.at(machine.spec.name);
  const auto& addresses = list_in(node, "/status/addresses");
  const auto is_wanted = [&](const Json& each) {
    return parse_ip(string_in(each, "/address")) == parse_ip(machine.spec.address);
  };
  return !internal_address(node).empty() &&
         std::none_of(addresses.begin(), addresses.end(), is_wanted);
}

std::string internal_address(const Json& node) {
  const auto* internal = of_type(list_in(node, "/status/addresses"), "InternalIP");
  const auto ip = parse_ip(internal ? string_in(*internal, "/address") : "");
  return ip ? ip->text() : "";
}

std::string last_known_address(const Survey& survey, const std::string& node) {
  const auto recorded = survey.records.contains(node)
                            ? parse_ip(string_in(survey.records.at(node), "/address"))
                            : std::nullopt;
  return recorded ? recorded->text() : internal_address(survey.nodes.at(node));
}

bool has_control_plane_role(const Json& node) {
  return is_control_plane_node(node) ||
         value_in(node, "/metadata/labels").contains("node-role.kubernetes.io/master");
}

std::string label_command(const std::string& node) {
  return fmt::format("kubectl label node {} {}=", node, names::control_plane_label);
}

std::string endpoint_in_use(const std::string& stored, const std::vector<std::string>& servers) {
  std::string other;
  for (const auto& server : servers) {
    if (!server.starts_with("https://")) continue;
    auto endpoint = host_port(url_host(server), url_port(server));
    if (endpoint == stored) return endpoint;
    if (other.empty() && !is_loopback_host(url_host(server))) other = endpoint;
  }
  return other.empty() ? stored : other;
}

MachineFacts worker_facts(const MachineFacts& said) {
  constexpr Unfinished kOwnCommands[] = {Unfinished::init, Unfinished::join,
                                         Unfinished::upgrade_node, Unfinished::drain};
  const bool is_own_command = std::ranges::count(kOwnCommands, said.unfinished) > 0;
  return {.addresses = said.addresses,
          .program = said.program,
          .same_program = said.same_program,
          .kubelet = said.kubelet,
          .cri_sockets = said.cri_sockets,
          .node = said.node,
          .cas = said.cas,
          .server = said.server,
          .control_plane = said.control_plane,  // only to refuse a machine with the other role
          .unfinished = is_own_command ? said.unfinished : Unfinished::none,
          .networks = said.networks,
          .cni_file = said.cni_file,
          .images = said.images,
          .bridge_timer = said.bridge_timer,
          .kubelet_socket = said.kubelet_socket,
          .kubelet_config = said.kubelet_config,
          .other_kubeconfig = said.other_kubeconfig,
          .has_open_runtime_upgrade = said.has_open_runtime_upgrade,
          .file_sets = said.file_sets,
          .newer_kcluster = said.newer_kcluster,
          .packaged_program = said.packaged_program,
          .needs_reboot = said.needs_reboot,
          .haproxy = said.haproxy,
          .balanced_servers = said.balanced_servers,
          .services = said.services,
          .system = said.system,
          .skopeo = said.skopeo,
          .lacks_libcurl = said.lacks_libcurl,
          .timers = said.timers,
          .has_bridge_parts = said.has_bridge_parts,
          .lacks_x86_64_v2 = said.lacks_x86_64_v2,
          .monitor = said.monitor,
          .due_sources = said.due_sources};
}

void accept_changing_cas(Survey& survey) {
  for (const auto& leader : survey.machines)
    for (auto& machine : survey.machines)
      if (leader.facts && machine.facts &&
          share_a_pin(machine.facts->cas, leader.facts->changing_cas))
        machine.facts->cas = leader.facts->changing_cas;
}

bool share_a_pin(const std::vector<std::string>& some, const std::vector<std::string>& others) {
  return std::ranges::find_first_of(some, others) != some.end();
}

std::vector<Finding> identity_faults(const Survey& survey, const std::string& endpoint) {
  if (const auto rotation = half_rotated_cluster(survey)) return {*rotation};
  if (const auto empty = reinstalled_control_plane(survey, endpoint)) return {*empty};
  if (const auto mixed = copy_beside_original(survey)) return {*mixed};
  const auto& cas = survey.machine(survey.leader).facts->cas;
  std::vector<Finding> faults;
  for (const auto& machine : survey.machines) {
    if (!machine.facts) continue;
    // It may have got further than the first. A different CA is noticed when it receives the CAs.
    const bool ahead =
        cas.empty() && !machine.facts->initial_control_planes.empty() && !machine.is_member();
    auto found = identity_fault(machine, ahead ? machine.facts->cas : cas);
    if (!found) continue;
    // The control plane may have come back at another address.
    if (cas.empty() && machine.is_member()) {
      found->about = kAboutLoss;
      found->remedy = fmt::format("if {} replaces that cluster's lost control plane, {}; else {}",
                                  survey.leader, restore_remedy(survey), found->remedy);
    }
    faults.push_back(*found);
  }
  return faults;
}

std::vector<Finding> reset_faults(const Survey& survey, const std::string& endpoint) {
  auto others = survey;
  std::vector<Finding> faults;
  for (auto& worker : others.machines) {
    if (!survey.machine(survey.leader).facts->cas.empty() || worker.spec.control_plane ||
        !worker.is_member())
      continue;
    const bool on_loopback = is_loopback_host(url_host(worker.facts->server));
    if (!on_loopback && !names_own_server(worker, survey, endpoint)) continue;
    if (const auto found = on_loopback ? loopback_worker_fault(worker, survey)
                                       : identity_fault(worker, worker.facts->cas))
      faults.push_back(*found);
    worker.facts.reset();
  }
  std::ranges::move(identity_faults(others), std::back_inserter(faults));
  return faults;
}

Finding machine_fault(const std::string& subject, const std::string& what,
                      const std::string& remedy) {
  return {Finding::Weight::error, subject, "", what, remedy};
}

}  // namespace kcluster
