#include "phases/apply/plan/faults.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/host_port.h"
#include "base/text.h"
#include "kubernetes/nodes.h"
#include "kubernetes/traits.h"
#include "phases/reconfigure/plan/fleet.h"
#include "phases/repair/plan/fleet.h"
#include "phases/upgrade/plan/fleet_path.h"
#include "plan/machines/differences.h"
#include "plan/machines/together.h"
#include "plan/pods/static_pod.h"

namespace kcluster {
namespace {

bool is_on_segment_of(const SeenMachine& machine, const std::string& address) {
  const auto ip = parse_ip(address);
  return std::ranges::any_of(machine.facts->networks, [&](const std::string& text) {
    const auto network = parse_cidr(text);
    // With a single address on its interface, as in some clouds, only its routes could tell.
    return !network || !ip || network->contains(*ip) ||
           (network->host_bits() == 0 && network->network == parse_ip(machine.spec.address));
  });
}

/// init would refuse this too, but only once the machines are set up.
void check_builtin_range(const MachinesFile& file, const SeenMachine& machine,
                         std::vector<Finding>& faults) {
  const auto& pods = file.config.cluster.networking.pod_subnet.value();
  for (const auto& range : pods.value_or(std::vector<Cidr>{}))
    for (const auto& text : machine.facts->networks)
      if (const auto network = parse_cidr(text); network && network->overlaps(range))
        return faults.push_back(
            machine_fault(machine.spec.name,
                          fmt::format("the built-in pod network's range {} overlaps its network {}",
                                      range.text(), text),
                          "choose another range for networking.podSubnet"));
}

void check_machine(const MachinesFile& file, const Survey& survey, const SeenMachine& machine,
                   std::vector<Finding>& faults) {
  const auto& name = machine.spec.name;
  if (machine.is_member() && !survey.nodes.contains(name))
    return faults.push_back(machine_fault(name, "its node was removed from the cluster",
                                          "run `kcluster reset` there, and it joins again"));
  if (const auto& first = machine.facts->cni_file;
      !machine.is_member() && !first.empty() && first < cni_file_of(survey.network) &&
      first.find("multus") == std::string::npos && !file.ignores("PreviousPodNetwork"))
    faults.push_back(machine_fault(
        name,
        "its runtime would use /etc/cni/net.d/" + first + " instead of this cluster's network",
        "run `kcluster reset --clean-network` there, or move that file away"));
  if (const auto& leader = survey.machine(survey.leader).spec;
      file.has_bridge() && file.pod_network.vxlan_port == 0 && !machine.is_member() &&
      !machine.facts->networks.empty() && !is_on_segment_of(machine, leader.address) &&
      !file.ignores("BridgeSegment"))
    faults.push_back(
        machine_fault(name,
                      fmt::format("the bridge network needs all nodes on one network segment, "
                                  "but it is not on that of {} ({})",
                                  leader.name, leader.address),
                      "move it there, or set `podNetwork: vxlan`, which works across routers"));
  if (!survey.exists && file.has_bridge() && machine.spec.control_plane &&
      !file.ignores("NetworkRanges"))
    check_builtin_range(file, machine, faults);
  if (file.install_packages) return;
  auto missing = missing_packages(file, machine);
  std::ranges::replace(missing, std::string("kubelet"), "kubelet " + file.version());
  if (!missing.empty())
    faults.push_back(machine_fault(name, "it lacks " + join(missing, ", "),
                                   "install that, or set `install: packages`"));
}

/// An upgrade by hand that has stopped half way leaves the stored version behind.
void check_half_upgraded(const Version& wanted, const Survey& survey,
                         std::vector<Finding>& faults) {
  auto newest = wanted;
  std::string name;
  for (const auto& machine : survey.machines) {
    if (!machine.spec.control_plane || !machine.is_member()) continue;
    if (const auto version = Version::parse(machine.facts->control_plane);
        version && *version > newest) {
      newest = *version;
      name = machine.spec.name;
    }
  }
  if (name.empty()) return;
  faults.push_back(machine_fault(
      "kubernetesVersion",
      fmt::format("{} would be a downgrade: the API server of {} already runs {}", wanted.text(),
                  name, newest.text()),
      fmt::format("to finish that upgrade, set {}; if kcluster began it, you can also undo it: "
                  "kcluster upgrade rollback --file {}",
                  newest.text(), survey.file_name)));
}

void check_cluster(const MachinesFile& file, const Survey& survey, std::vector<Finding>& faults) {
  const auto wanted = *Version::parse(file.version()),
             running = Version::parse(survey.version).value_or(wanted);
  if (wanted < running)
    faults.push_back(machine_fault(
        "kubernetesVersion", "the cluster already runs " + survey.version,
        "set that version; to undo an upgrade, on each control plane: kcluster upgrade rollback"));
  else
    check_half_upgraded(wanted, survey, faults);
  if (!survey.endpoint.empty() && !file.endpoint().empty() &&
      (survey.endpoint != file.endpoint() ||
       (survey.virtual_ip != file.virtual_ip && !file.has_api_balancer())))
    faults.push_back(machine_fault(
        "endpoint",
        "the cluster's is " + survey.endpoint + (survey.virtual_ip.empty() ? "" : ", a virtual IP"),
        "write that into the file, or change it on every node: kcluster reconfigure endpoint"));
}

/// The upgrade of the control plane would refuse this too, but only once it has got that far.
void check_kubelet_left_out(const MachinesFile& file, const Survey& survey, const std::string& name,
                            std::vector<Finding>& faults) {
  if (!survey.nodes.contains(name) || survey.version == file.version() ||
      file.ignores("KubeletVersionSkew"))
    return;
  const auto kubelet = Version::parse(running_kubelet(survey.nodes.at(name)));
  if (!kubelet || kubelet->minor + kKubeletLag >= Version::parse(file.version())->minor) return;
  const auto limit = fmt::format("go no further than v1.{} for now", kubelet->minor + kKubeletLag);
  faults.push_back(machine_fault(
      name,
      fmt::format("it takes no part in this run, and its kubelet {} is too old for {}",
                  kubelet->text(), file.version()),
      std::ranges::count(file.machines, name, &MachineSpec::name) == 0
          ? "have its owner upgrade or replace it, or " + limit
          : "bring it back, or " + limit +
                "; if it is gone for good, take it out of the file and apply that with --prune "
                "first"));
}

void check_kube_proxy(const MachinesFile& file, const Survey& survey, const ApplyChoices& choices,
                      std::vector<Finding>& faults) {
  auto removed = unlisted_nodes(file, survey);
  std::erase_if(removed, [&](const std::string& name) { return !may_remove(choices, name); });
  const bool is_due = kube_proxy_skips_balancer(file, survey);
  const auto in_the_way = is_due ? nodes_in_kube_proxys_way(survey) : std::vector<std::string>();
  for (const auto& name : in_the_way)
    if (std::ranges::count(removed, name) == 0)
      faults.push_back(machine_fault(
          name,
          "it runs, but gets no API balancer in this run, and kube-proxy must move to that on all "
          "nodes at once",
          "let it take part; if it has just gone down, try again once its Node is NotReady"));
  if (survey.kube_proxy_server.empty() || (is_due && in_the_way.empty())) return;
  const auto host = url_host(survey.kube_proxy_server);
  for (const auto& name : removed)
    if (last_known_address(survey, name) == host && host != split_host_port(survey.endpoint).host)
      faults.push_back(machine_fault(
          name,
          "kube-proxy knows no other API server, so no Service would follow its pods any more",
          is_due ? "first prune the other nodes, and this one in a second run"
                 : "keep it, or first run on a control plane: kcluster reconfigure endpoint " +
                       (survey.endpoint.empty() ? "HOST:PORT" : survey.endpoint)));
}

void check_unlisted_nodes(const MachinesFile& file, const Survey& survey,
                          const ApplyChoices& choices, std::vector<Finding>& faults) {
  for (const auto& name : unlisted_nodes(file, survey)) {
    if (may_remove(choices, name) && !survey.endpoint.empty() &&
        last_known_address(survey, name) == split_host_port(survey.endpoint).host)
      faults.push_back(
          machine_fault(name, "its address is the cluster's endpoint",
                        "keep it, or first run on every node: kcluster reconfigure endpoint"));
    if (survey.version != file.version())
      faults.push_back(machine_fault(
          name, "it is not in the file, so the upgrade would leave it behind",
          "add it, or remove it with --prune before you raise the version" +
              (is_control_plane_node(survey.nodes.at(name))
                   ? ""
                   : fmt::format("; if somebody else upgrades it: kubectl label node {} {}=true",
                                 name, kUnmanagedLabel))));
  }
  for (const auto& name : unmanaged_nodes(file, survey))
    check_kubelet_left_out(file, survey, name, faults);
}

Finding predecessor_fault(const MachinesFile& file, const SeenMachine& machine) {
  const auto& name = machine.spec.name;
  const auto replace = file.command("apply") + " --replace " + name;
  if (machine.facts->unfinished == Unfinished::none)
    return machine_fault(name,
                         "the cluster has a node of this name, but this machine is in no cluster",
                         "if it was reinstalled or replaced: " + replace);
  return machine_fault(
      name, "it says that its join is unfinished, but the cluster has no record of that join",
      "if you began it by hand, run that command there again; or, if you trust the machine: " +
          replace);
}

}  // namespace

std::vector<Finding> apply_faults(const MachinesFile& file, const Survey& survey,
                                  const ApplyChoices& choices) {
  std::vector<Finding> faults;
  if (survey.exists) check_cluster(file, survey, faults);
  if (!faults.empty()) return faults;
  faults = FleetUpgrade(file, survey).faults();
  std::ranges::move(repair_faults(file, survey), std::back_inserter(faults));
  for (const auto& machine : survey.machines) {
    const auto& name = machine.spec.name;
    if (machine.facts)
      check_machine(file, survey, machine, faults);
    else
      check_kubelet_left_out(file, survey, name, faults);
    if (has_predecessor(survey, machine) && machine.facts->other_kubeconfig.empty() &&
        std::ranges::count(choices.replace, name) == 0)
      faults.push_back(predecessor_fault(file, machine));
  }
  check_kube_proxy(file, survey, choices, faults);
  std::ranges::move(abandoned_member_faults(file, survey, choices), std::back_inserter(faults));
  const auto joins = [](const SeenMachine& each) {
    return each.spec.control_plane && !each.is_member();
  };
  if (!file.config.cluster.external_etcd && std::ranges::any_of(survey.machines, joins))
    for (const auto& name : lost_control_planes(file, survey))
      if (!may_remove(choices, name))
        faults.push_back(
            machine_fault(name, "no control plane can join while this one is down",
                          "if it is gone for good, add --prune, which removes it first: " +
                              file.command("apply") + " --prune"));
  check_unlisted_nodes(file, survey, choices, faults);
  return faults;
}

}  // namespace kcluster
