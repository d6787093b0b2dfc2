#include "phases/restore/new_machine_plan.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/warnings.h"
#include "base/yaml.h"
#include "config/load.h"
#include "config/machines.h"
#include "kube/kubeconfig.h"
#include "kubernetes/image_name.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "node/endpoint/api_balancer.h"
#include "node/read_configuration.h"
#include "observe/etcd.h"
#include "observe/node.h"
#include "observe/reset.h"
#include "phases/reconfigure/managed_files.h"
#include "phases/restore/archived_cluster.h"
#include "phases/restore/isolate.h"
#include "plan/pods/mounts.h"
#include "plan/settle.h"

namespace kcluster {
namespace {

/// The InitConfiguration of --config, and the flags that go with it.
struct NodeWishes {
  InitConfiguration init;
  std::optional<unsigned> port;  ///< nullopt: it has no bindPort
};

NodeWishes read_node_wishes(const RestoreOptions& options, const Ports& ports) {
  NodeWishes wishes;
  if (const auto& name = options.node_config; !name.empty()) {
    const auto text = read_configuration(name, ports.files);
    auto loaded = load_init(text, name);
    tell_warnings(ports.tell, loaded.warnings);
    wishes.init = std::move(loaded.config.init);
    for (const auto& document : read_yaml(text, name)) {
      const auto kind = string_in(document.root, "/kind");
      if (kind == "ClusterConfiguration" || kind == "KubeletConfiguration")
        throw Error(
            fmt::format("{} has a {}, but a restore takes that from the backup", name, kind),
            "keep only the InitConfiguration in that file", Exit::usage);
      if (!value_in(document.root, "/localAPIEndpoint/bindPort").is_null())
        wishes.port = wishes.init.local_api.bind_port;
    }
  }
  auto& node = wishes.init.node;
  if (!options.node_name.empty()) node.name = options.node_name;
  std::ranges::copy(options.ignore_preflight_errors,
                    std::back_inserter(node.ignore_preflight_errors));
  return wishes;
}

/// The archived address if the machine has it. Behind NAT it has only the one of etcd.
std::string usual_address(const ArchivedNode& archived, const Config& old, const Seen& seen) {
  const auto has = [&](const std::string& address) {
    return std::ranges::count(seen.addresses, address) > 0;
  };
  const auto& advertised = old.init.local_api.advertise_address;
  const auto peers = component_flag(*archived.files(), "etcd", "listen-peer-urls");
  return has(advertised) || has(url_host(peers.substr(0, peers.find(',')))) ? advertised : "";
}

/// A kubelet that did not take its name from the old host does not take it from the new one.
std::string usual_name(const ArchivedNode& archived, const Config& old, const NewMachine& machine) {
  for (const auto& member : machine.members)
    if (url_host(member.peer_url) == machine.address) return member.name;
  const auto given = running_kubelet_flag(*archived.files(), archived.record().kubelet_command,
                                          "hostname-override");
  const bool keeps_it = !given.empty() && machine.members.empty() && !machine.is_copy;
  return keeps_it ? old.init.node.name : "";
}

/// The archived runtime's, unless the machine has only another one.
std::string usual_socket(const ArchivedNode& archived, const Seen& seen, const Files& files) {
  auto old = archived_socket(archived);
  for (const auto& socket : seen.cri_sockets)
    if (!runtime_of_socket(old).empty() && runtime_of_socket(socket) == runtime_of_socket(old))
      return old;
  const bool is_there = files.look(old.substr(old.find("//") + 2)).has_value();
  return is_there || seen.cri_sockets.empty() ? old : "";
}

/// A second run continues as the node that the first one began to make.
void follow_earlier_run(const NewMachineNote& note, NodeWishes& wishes) {
  const auto follow = [](std::string& wanted, const std::string& earlier, const char* what) {
    if (!wanted.empty() && wanted != earlier)
      throw Error(
          fmt::format("this restore was begun with the {} {}, not {}", what, earlier, wanted),
          "continue with that one, or start over after `kcluster reset`", Exit::usage);
    wanted = earlier;
  };
  follow(wishes.init.node.name, note.name, "node name");
  follow(wishes.init.local_api.advertise_address, note.address, "address");
  if (!wishes.port) wishes.port = note.port;
  if (wishes.init.node.cri_socket.empty()) wishes.init.node.cri_socket = note.cri_socket;
}

void take_wishes(const NodeWishes& wishes, const RestoreOptions& options, NewMachinePlan& plan) {
  plan.taints = wishes.init.node.taints;
  plan.virtual_ip = options.virtual_ip;
  plan.machine.port = wishes.port;
  plan.machine.kubelet_args = wishes.init.node.kubelet_extra_args;
  plan.machine.endpoint = options.endpoint + options.virtual_ip;
  plan.machine.is_copy = options.choices.rehearsal != Rehearsal::none;
}

void settle_identity(const ArchivedNode& archived, const Seen& seen, const Files& files,
                     InitConfiguration& init, NewMachine& machine) {
  const auto& old = archived.configuration();
  auto& address = init.local_api.advertise_address;
  if (address.empty()) address = usual_address(archived, old, seen);
  settle_address(init.local_api, seen);
  machine.address = address;
  if (init.node.name.empty()) init.node.name = usual_name(archived, old, machine);
  if (init.node.cri_socket.empty()) init.node.cri_socket = usual_socket(archived, seen, files);
  settle_node(init.node, seen);
  machine.name = init.node.name;
  machine.cri_socket = init.node.cri_socket;
}

void describe_machine(const Seen& seen, const Ports& ports, NewMachinePlan& plan) {
  auto& machine = plan.machine;
  machine.addresses = seen.addresses;
  machine.hostname = seen.hostname;
  machine.default_address = seen.default_address;
  machine.has_systemd_resolved =
      attempt([&] { return ports.system.active("systemd-resolved"); }).value;
  const auto stored = attempt([&] {
    return one_mapping(plan.stored.setting(names::kubelet_config, "kubelet"),
                       names::kubelet_config);
  });
  if (stored && *stored) machine.stored_kubelet = **stored;
  machine.has_managed_registries = ports.files.look(file_list_path(kRegistriesSet)).has_value();
  machine.is_managed = [&files = ports.files](const Path& path) {
    return std::ranges::any_of(kFileSets,
                               [&](const char* set) { return is_in_file_list(path, set, files); });
  };
}

void require_planned_member(const ArchivedNode& archived, const NewMachine& machine) {
  const auto peer_url = peer_url_at(archived, machine.address);
  const auto is_own = [&](const InitialMember& each) {
    return each.name == machine.name && each.peer_url == peer_url;
  };
  if (!machine.members.empty() && std::ranges::none_of(machine.members, is_own))
    throw Error(fmt::format("the restore file has no member {} at {}", machine.name, peer_url),
                "set this node's name and address in the InitConfiguration of --config",
                Exit::usage);
}

/// The kubelet would start the pods that the backup has for its name.
void require_separate_copy(const RestoreOptions& options, const NewMachinePlan& plan) {
  if (!plan.machine.is_copy) return;
  if (const auto fault = foreign_etcd_fault(plan.config.cluster, plan.machine.address);
      !fault.empty())
    throw Error("the copy would write to the original's etcd: " + fault, kDrillInstead,
                Exit::usage);
  if (const auto fault = hold_fault(plan.config.cluster, options.choices.rehearsal); !fault.empty())
    throw Error(fault, kDrillInstead, Exit::usage);
  if (options.endpoint.empty() || plan.stored.nodes.contains(plan.machine.name))
    throw Error("a rehearsal needs an endpoint and a node name that the original does not use",
                "set them with --control-plane-endpoint and --node-name", Exit::usage);
}

/// The restore of that backup that an earlier run has begun on this machine.
std::optional<BegunRestore> earlier_run(const BackupFile& backup, const Files& files) {
  auto begun = read_begun_restore(files);
  if (!begun || !begun->is_onto_new_machine) return std::nullopt;
  if (begun->spec.snapshot == snapshot_identity(backup.snapshot())) return begun;
  if (begun->state == BegunRestore::State::finished)
    throw Error("this node is already a control plane, restored from " + begun->file,
                "--pki is for a machine without a cluster; here: kcluster etcd restore FILE",
                Exit::usage);
  throw Error(fmt::format("the restore of {} was begun on this machine", begun->file),
              "continue with that backup, or start over after `kcluster reset`", Exit::usage);
}

void plan_etcd_data(const RestoreOptions& options, const BackupFile& backup, const Advance& pace,
                    const Files& files, const Clock& clock, NewMachinePlan& plan) {
  SeenRestore seen;
  seen.etcd = observe_etcd_pod(files);
  if (plan.has_own_etcd() && !seen.etcd)
    throw Error("the manifest of etcd keeps its data in no directory of the host",
                "give it a hostPath volume at its --data-dir", Exit::usage);
  if (!seen.etcd) seen.etcd = {plan.machine.name, etcd_peer_url(plan.machine.address)};
  seen.etcd_version = image_tag(pod_image(manifest_pod(files, "etcd"), "etcd"));
  if (!Version::parse(seen.etcd_version))
    seen.etcd_version = string_in(backup.archive()->manifest, "/etcdVersion");
  seen.advertise_address = plan.config.init.local_api.advertise_address;
  seen.secure_port = plan.config.init.local_api.bind_port;
  seen.cri_socket = plan.machine.cri_socket;
  if (plan.begun.spec.id.empty())
    plan.begun.spec = begin_restore(options, backup, pace, seen, clock);
  plan.etcd = plan_restore(plan.begun.spec, seen, options.choices);
  plan.etcd.file = backup.name();
}

/// What a second run finds there counts, since the user may have repaired it.
void describe_result(InitConfiguration init, const Ports& ports, NewMachinePlan& plan) {
  const auto& files = plan.note.has_placed_all() ? ports.files : *plan.replacement.result;
  auto config = running_configuration(plan.archived->stored_configuration(), files);
  init.local_api.bind_port = config.init.local_api.bind_port;
  config.init = std::move(init);
  plan.config = with_running_flags(config, files, plan.replacement.kubelet_command);
  plan.api = plan_api(plan.config);
  plan.wait = plan_wait_control_plane(plan.config);
  plan.endpoint_url = read_kubeconfig(paths::admin_conf, *plan.replacement.result).server;
  if (plan.note.has_placed_all() && plan.machine.endpoint == plan.note.endpoint)
    plan.endpoint_url = read_kubeconfig(paths::admin_conf, files).server;
  plan.has_api_balancer = wants_api_balancer(std::string(url_endpoint(plan.endpoint_url)), ports);
}

void plan_checks_of_machine(const Seen& seen, NewMachinePlan& plan) {
  plan.preflight = plan_preflight(plan.config, seen,
                                  plan.machine.has_begun ? Beginning::resumed : Beginning::fresh);
  auto& checks = plan.preflight.checks;
  checks.ranges_in_use = true;
  checks.endpoint_host = url_host(plan.endpoint_url);
  // Without it, an advertised address that the machine lacks is only a warning.
  if (plan.machine.address == plan.archived->configuration().init.local_api.advertise_address &&
      plan.machine.address == usual_address(*plan.archived, plan.archived->configuration(), seen))
    checks.etcd_data.clear();
}

}  // namespace

void require_new_machine(const Files& files) {
  if (const auto begun = read_begun_restore(files); begun && begun->is_onto_new_machine) return;
  for (const char* component : {"etcd", "kube-apiserver"})
    if (const auto place = manifest_place(files, component))
      throw Error("this node is already a control plane: " + place->string(),
                  "--pki is for a machine without a cluster; here: kcluster etcd restore FILE",
                  Exit::usage);
}

NewMachinePlan plan_new_machine(const RestoreOptions& options, const BackupFile& backup,
                                const Advance& pace, const Ports& observed) {
  const auto& files = observed.files;
  NewMachinePlan plan;
  auto& machine = plan.machine;
  plan.began = observed.clock.now();
  plan.archived = &archived_control_plane(backup);
  plan.stored = read_stored_data(backup.snapshot());
  const auto earlier = earlier_run(backup, files);
  plan.begun = earlier.value_or(BegunRestore{.file = backup.name(), .is_onto_new_machine = true});
  if (!options.plan_file.empty()) {
    plan.begun.spec = read_restore_file(options.plan_file, files);
    machine.members = parse_members(plan.begun.spec.members);
  }
  auto wishes = read_node_wishes(options, observed);
  const auto note = earlier ? read_new_machine(earlier->spec.id, files) : std::nullopt;
  if (note) follow_earlier_run(*note, wishes);
  take_wishes(wishes, options, plan);
  if (note && machine.endpoint.empty()) machine.endpoint = note->endpoint;
  machine.has_begun = earlier.has_value();

  const auto seen = observe_node(files, observed.system, observed.cri, wishes.init.node.cri_socket);
  settle_identity(*plan.archived, seen, files, wishes.init, machine);
  describe_machine(seen, observed, plan);
  require_planned_member(*plan.archived, machine);
  plan.note = note.value_or(NewMachineNote{machine.name, machine.address, machine.port,
                                           machine.cri_socket, machine.endpoint});
  if (!note && earlier && earlier->state == BegunRestore::State::finished)
    plan.note.groups_placed = NewMachineNote::kAllGroups;  // by an earlier release
  plan.replacement = plan_replacement(*plan.archived, machine, files, plan.began);

  describe_result(wishes.init, observed, plan);
  require_separate_copy(options, plan);
  plan_checks_of_machine(seen, plan);
  plan_etcd_data(options, backup, pace,
                 plan.note.has_placed_all() ? files : *plan.replacement.result, observed.clock,
                 plan);
  return plan;
}

}  // namespace kcluster
