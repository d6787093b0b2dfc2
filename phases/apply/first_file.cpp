#include "phases/apply/first_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <map>
#include <set>

#include "base/host_port.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml_scalar.h"
#include "config/syntax.h"
#include "host/await.h"
#include "kubernetes/systems.h"
#include "manifest/template.h"
#include "phases/network/agent_calls.h"
#include "plan/machines/survey.h"
#include "plan/preflight.h"

namespace kcluster {
namespace {

struct AskedMachine {
  MachineSpec spec;
  MachineFacts facts = {};
  std::string hostname = {}, default_address = {};
  std::uint64_t disk_size = 0;
};
using AskedMachines = std::vector<AskedMachine>;

SshTarget parse_target(const std::string& typed) {
  SshTarget target;
  auto rest = typed.starts_with("ssh://") ? typed.substr(typed.find('/') + 2) : typed;
  if (const auto at = rest.rfind('@'); at != std::string::npos) {
    target.user = rest.substr(0, at);
    rest.erase(0, at + 1);
  }
  const auto address = split_host_port(rest);
  target.host = address.host;
  if (const auto port = address.port_number()) target.port = *port;
  const bool is_valid = !rest.ends_with(':') && (address.port.empty() || address.port_number());
  if (!is_valid || target.host.empty() || !is_ssh_name(target.host) || !is_ssh_name(target.user))
    throw Error("invalid ssh address \"" + typed + "\"",
                "use [USER@]HOST[:PORT], such as ubuntu@192.168.1.20", Exit::usage);
  return target;
}

/// An address that several machines have, as Vagrant's NAT or Docker's bridge, reaches none of
/// them.
std::string choose_address(const AskedMachine& machine, const AskedMachines& all) {
  std::vector<std::string> candidates{machine.spec.ssh.host, machine.default_address};
  std::ranges::copy(machine.facts.addresses, std::back_inserter(candidates));
  for (const auto& text : candidates) {
    const auto address = parse_ip(text);
    if (!address || !address->global_unicast()) continue;
    const auto has_it = [&](const AskedMachine& each) {
      return std::ranges::count(each.facts.addresses, address->text()) > 0;
    };
    if (has_it(machine) && std::ranges::count_if(all, has_it) == 1) return address->text();
  }
  throw Error(machine.spec.name + " has no IP address of its own",
              "check that the list names each machine once, and that a network connects them");
}

/// Machines that were cloned from one image often have the same host name.
void choose_names(AskedMachines& all, const Fleet& fleet) {
  std::map<std::string, int> numbers;
  for (auto& machine : all) {
    auto name = machine.hostname;
    if (!is_dns_subdomain(name) || name.starts_with("localhost") ||
        std::ranges::count(all, name, &AskedMachine::hostname) > 1) {
      const std::string role = machine.spec.control_plane ? "control" : "worker";
      do name = role + std::to_string(++numbers[role]);
      while (std::ranges::count(all, name, &AskedMachine::hostname) > 0);
      fleet.warn(
          machine.spec.name,
          fmt::format(
              "its host name {} is not a unique and valid node name, so the file calls it {}",
              Json(machine.hostname).dump(), name));
    }
    machine.spec.name = name;
  }
}

bool share_network(const AskedMachines& all) {
  return std::ranges::any_of(all.front().facts.networks, [&](const std::string& text) {
    const auto network = parse_cidr(text);
    return network && std::ranges::all_of(all, [&](const AskedMachine& each) {
             return network->contains(parse_ip(each.spec.address).value_or(Ip()));
           });
  });
}

/// Whether each machine gets a pod's packet from each other one. A single machine shows nothing.
bool passes_pod_addresses(const AskedMachines& all, Fleet& fleet, const Clock& clock) {
  if (all.size() < 2 || !share_network(all)) return false;
  std::map<std::string, std::string> addresses;  // by the name that the fleet knows
  for (const auto& machine : all) addresses[machine.spec.name] = machine.spec.address;
  const auto others = [&](const MachineSpec& spec) {
    std::set<std::string> rest;
    for (const auto& [name, address] : addresses)
      if (name != spec.name) rest.insert(address);
    return rest;
  };
  fleet.each([](const MachineSpec&, Remote& remote) { remote.call(agent::pod_packet_senders); });
  const auto missing = [&]() -> std::optional<std::string> {
    std::atomic<bool> has_all = true;
    fleet.each([&](const MachineSpec& spec, Remote& remote) {
      remote.call(agent::send_pod_packets, {addresses.at(spec.name), others(spec)});
    });
    fleet.each([&](const MachineSpec& spec, Remote& remote) {
      const auto senders = remote.call(agent::pod_packet_senders);
      if (!std::ranges::includes(senders, others(spec))) has_all = false;
    });
    return has_all ? std::nullopt : std::optional("some have not arrived");
  };
  const bool passes = !try_await(clock, "the test packets", Seconds(1), missing);
  fleet.require_no_failure();
  return passes;
}

/// The kubelet's that all machines have, so that none is installed.
std::string choose_version(const AskedMachines& all) {
  const auto version = Version::parse(all.front().facts.kubelet);
  const auto has_it = [&](const AskedMachine& each) {
    return Version::parse(each.facts.kubelet) == version;
  };
  if (!version || !find_minor(*version) || version->minor < kOldestMinorOfNewClusters ||
      !std::ranges::all_of(all, has_it))
    return newest_known_version().text();
  return Version{1, version->minor, version->patch, version->pre}.text();
}

std::string flow_scalar(const std::string& text) {
  const bool is_plain = lower(text).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-/") ==
                        std::string::npos;
  return is_plain && !reads_as_other_type(text) ? text : Json(text).dump();
}

std::string machine_line(const MachineSpec& spec, const std::string& common_user) {
  std::vector<std::string> ssh;
  if (spec.ssh.host != spec.address) ssh.push_back("host: " + flow_scalar(spec.ssh.host));
  if (spec.ssh.user != common_user) ssh.push_back("user: " + flow_scalar(spec.ssh.user));
  if (spec.ssh.port != 0) ssh.push_back(fmt::format("port: {}", spec.ssh.port));
  return fmt::format("- {{name: {}, address: {}, role: {}{}}}", flow_scalar(spec.name),
                     flow_scalar(spec.address), spec.control_plane ? "control-plane" : "worker",
                     ssh.empty() ? "" : ", ssh: {" + join(ssh, ", ") + "}");
}

std::string usual_runtime(const AskedMachines& all) {
  const auto has_crio = [](const AskedMachine& each) {
    return each.facts.cri_sockets.size() == 1 &&
           runtime_of_socket(each.facts.cri_sockets.front()) == "cri-o";
  };
  return std::ranges::all_of(all, has_crio) ? "cri-o" : "containerd";
}

std::string supported_systems(const AskedMachines& all) {
  std::set<std::string> systems;
  for (const auto& machine : all)
    if (find_system(machine.facts.system)) systems.insert(machine.facts.system);
  return "[" + join(std::vector(systems.begin(), systems.end()), ", ") + "]";
}

std::string addons_line(const std::vector<std::string>& addons) {
  if (addons.empty())
    return "# addons: [metrics-server, local-path, {name: metallb, addresses: "
           "192.168.1.240-192.168.1.250}]";
  std::vector<std::string> entries;
  for (const auto& word : addons) {
    const auto at = word.find('=');
    entries.push_back(at == std::string::npos ? flow_scalar(word)
                                              : fmt::format("{{name: {}, addresses: {}}}",
                                                            flow_scalar(word.substr(0, at)),
                                                            flow_scalar(word.substr(at + 1))));
  }
  return "addons: [" + join(entries, ", ") + "]";
}

std::string file_text(const AskedMachines& all, const FirstChoices& choices) {
  const auto& first = all.front().spec.ssh;
  const auto has_first_user = [&](const AskedMachine& each) {
    return each.spec.ssh.user == first.user;
  };
  const auto user = std::ranges::all_of(all, has_first_user) ? first.user : "";
  std::vector<std::string> ssh, lines;
  if (!user.empty()) ssh.push_back("user: " + flow_scalar(user));
  if (!first.identity_file.empty())
    ssh.push_back("identityFile: " + flow_scalar(first.identity_file));
  const bool has_worker = !all.back().spec.control_plane;
  for (const auto& machine : all) {
    lines.push_back(machine_line(machine.spec, user));
    if (!has_worker) lines.back().insert(lines.back().size() - 1, ", taints: []");
  }
  return fill_plain("machines-defaults", {{"ssh", "{" + join(ssh, ", ") + "}"},
                                          {"machines", join(lines, "\n")},
                                          {"systems", supported_systems(all)},
                                          {"addons", addons_line(choices.addons)},
                                          {"runtime", fmt::format("{:<10}", choices.runtime)},
                                          {"network", fmt::format("{:<6}", choices.pod_network)},
                                          {"version", choose_version(all)}});
}

/// The document that lets a control plane with a small disk pass; "": none needs it. Preflight
/// judges, because it also knows the disks below a small file system.
std::string disk_exception(const MachinesFile& file, const AskedMachines& all,
                           const MachinesFile& asked, Fleet& fleet) {
  bool is_needed = false;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto& spec = all[i].spec;
    if (!spec.control_plane || all[i].disk_size >= kSmallestDisk) continue;
    const auto report = fleet.at(asked.machines[i]).query(node_command::preflight(file, spec));
    for (const auto& check : list_in(report, "/checks")) {
      if (string_in(check, "/name") != "Disk" || string_in(check, "/result") != "error") continue;
      is_needed = true;
      fleet.warn(spec.name, string_in(check, "/findings/0/what") +
                                "; the file allows that, but images and logs can soon fill it");
    }
  }
  return is_needed ? fill_plain("small-disk", {}) : "";
}

AskedMachines ask_machines(const MachinesFile& asked, Fleet& fleet) {
  AskedMachines all;
  for (const auto& spec : asked.machines) all.push_back({spec});
  fleet.each([&](const MachineSpec& spec, Remote& remote) {
    auto& machine =
        *std::ranges::find(all, spec.name, [](const auto& each) { return each.spec.name; });
    machine.facts = remote.facts();
    if (!machine.facts.node.empty())
      throw Error(
          "it is already in a cluster",
          "to describe that cluster, run on a control plane: kcluster config print machines");
    const auto identity = remote.call(agent::identity);
    machine.hostname = lower(identity.hostname);
    machine.default_address = identity.default_address;
    machine.disk_size = identity.disk_size;
  });
  fleet.require_no_failure();
  return all;
}

}  // namespace

std::string example_machines_file() {
  return fill_plain(
      "machines-defaults",
      {{"ssh", "{user: ubuntu}"},
       {"machines",
        "- {name: cka-control, address: 192.168.1.20, role: control-plane}\n"
        "- {name: cka-worker1, address: 192.168.1.21, role: worker, labels: {disk: ssd}}\n"
        "- name: cka-worker2\n"
        "  address: 192.168.1.22\n"
        "  role: worker\n"
        "  # ssh: {host: worker2.example.com, port: 2222}\n"
        "  # taints: [dedicated=batch:NoSchedule]"},
       {"systems", "[ubuntu-24.04/amd64]"},
       {"addons", addons_line({})},
       {"runtime", "containerd"},
       {"network", "bridge"},
       {"version", newest_known_version().text()}});
}

MachinesFile machines_to_ask(const std::vector<std::string>& targets, unsigned control_planes,
                             const std::string& identity_file) {
  if (control_planes == 0 || control_planes > targets.size())
    throw Error(
        fmt::format("invalid --control-planes {} for {} machines", control_planes, targets.size()),
        "use at least 1, and name that many machines first", Exit::usage);
  MachinesFile file;
  for (const auto& typed : targets) {
    if (std::ranges::count(targets, typed) > 1)
      throw Error(typed + " is listed twice", "name each machine once", Exit::usage);
    file.machines.push_back(
        {typed, "", file.machines.size() < control_planes, parse_target(typed)});
    file.machines.back().ssh.identity_file = identity_file;
  }
  return file;
}

std::string generate_machines_file(const MachinesFile& asked, FirstChoices choices, Fleet& fleet,
                                   const Clock& clock) {
  auto all = ask_machines(asked, fleet);
  for (auto& machine : all) machine.spec.address = choose_address(machine, all);
  if (choices.runtime.empty()) choices.runtime = usual_runtime(all);
  if (choices.pod_network.empty())
    choices.pod_network = passes_pod_addresses(all, fleet, clock) ? "bridge" : "vxlan";
  else if (choices.pod_network == "bridge" && all.size() > 1 &&
           !passes_pod_addresses(all, fleet, clock))
    fleet.warn(all.front().spec.name,
               "the network between the machines drops the packets of pods, so `bridge` will not "
               "work; `vxlan` does");
  choose_names(all, fleet);
  const auto text = file_text(all, choices);
  return text + disk_exception(load_machines(text, "the generated file"), all, asked, fleet);
}

}  // namespace kcluster
