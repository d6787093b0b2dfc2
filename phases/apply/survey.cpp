#include "phases/apply/survey.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "base/yaml.h"
#include "config/print.h"
#include "host/await.h"
#include "kube/client.h"
#include "kube/objects.h"
#include "kube/suspended_webhooks.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "kubernetes/ports.h"
#include "kubernetes/readiness.h"
#include "machines/records/machine_records.h"
#include "machines/records/old_nodes.h"
#include "manifest/template.h"
#include "manifest/units.h"
#include "node/cluster_objects.h"
#include "node/endpoint/api_balancer.h"
#include "node/endpoint/virtual_ip.h"
#include "observe/stored_configuration.h"
#include "phases/addons/local_path.h"
#include "phases/addons/named.h"
#include "phases/addons/plan.h"
#include "phases/apply/bundle_needs.h"
#include "phases/apply/in_use.h"
#include "phases/apply/joining_files.h"
#include "phases/apply/plan/cilium_pool.h"
#include "phases/apply/plan/faults.h"
#include "phases/apply/plan/network_move.h"
#include "phases/apply/survey_network.h"
#include "phases/apply/users.h"
#include "phases/backup/backup_changes.h"
#include "phases/backup/own_backups.h"
#include "phases/encryption/fleet.h"
#include "phases/network/agent_calls.h"
#include "phases/network/bridge.h"
#include "phases/network/named_network.h"
#include "phases/network/pod_network.h"
#include "phases/network/tunnel_check.h"
#include "phases/reconfigure/send_files.h"
#include "phases/restore/agent_calls.h"
#include "phases/restore/loss.h"
#include "phases/setup/bundle_source.h"
#include "phases/setup/send_file_sets.h"
#include "plan/encryption.h"
#include "plan/machines/differences.h"
#include "plan/machines/documents.h"
#include "plan/machines/file_sets.h"
#include "plan/machines/old_nodes.h"
#include "plan/machines/recovery.h"
#include "plan/machines/together.h"
#include "plan/network_release.h"
#include "plan/pods/args.h"
#include "plan/pods/shutdown.h"
#include "plan/preflight.h"
#include "status/deferred_addons.h"
#include "status/leftovers.h"
#include "workloads/kube_proxy.h"
#include "workloads/kubelet_settings.h"
#include "workloads/local_volumes.h"
#include "workloads/redundancy.h"
#include "workloads/replicas.h"

namespace kcluster {
namespace {

constexpr Seconds kClockSkew{5};

void plan_settings(const MachinesFile& file, Remote& leader, const Fleet& fleet, Survey& survey) {
  const auto files = send_files_for_reconfigure(file, survey.machine(survey.leader), leader);
  const auto plan = leader.query(node_command::plan_settings(file, files, survey.stale_settings));
  const auto note = [&](const Json& node) {
    node.at("restarts").get_to(survey.reconfigured[node.at("node")]);
  };
  survey.settings = plan.at("settings");
  survey.node_settings = plan.at("nodeSettings");
  for (const auto& each : list_in(plan, "/stale"))
    fleet.warn(survey.leader, string_in(each, "") +
                                  ", as the file says; apply stores the file's settings when it "
                                  "next changes one, or adds a machine");
  if ((files.empty() && !list_in(plan, "/change/files").empty()) ||
      !list_in(plan, "/change/objects").empty())
    note(plan["change"]);
  for (const auto& node : list_in(plan, "/behind")) note(node);
}

bool removes_node(const MachinesFile& file, const Survey& survey, const ApplyChoices& choices) {
  const auto is_removed = [&](const std::string& name) { return may_remove(choices, name); };
  return !choices.replace.empty() || std::ranges::any_of(unlisted_nodes(file, survey), is_removed);
}

/// A removal needs the list, so that the plan can name the member that goes with the node.
void read_etcd_members(const MachinesFile& file, const ApplyChoices& choices, Remote& leader,
                       Survey& survey) {
  const bool for_initial = needs_etcd_members(survey);
  if (!for_initial && (file.config.cluster.external_etcd || !removes_node(file, survey, choices)))
    return;
  const auto listed = leader.query(node_command::etcd_members());
  if (list_in(listed, "/members").empty())
    throw Error("it cannot list etcd's members", "check etcd: " + file.command("status"));
  for (const auto& member : list_in(listed, "/members")) {
    const auto name = string_in(member, "/name");
    survey.listed_members.push_back({name, member.at("peerURLs")});
    if (for_initial) survey.etcd_members[name] = !list_in(member, "/clientURLs").empty();
  }
}

void find_unresponsive_members(const MachinesFile& file, Remote& leader, Survey& survey) {
  const auto is_new = [](const SeenMachine& each) {
    return each.spec.control_plane && !each.is_member();
  };
  if (file.config.cluster.external_etcd || std::ranges::none_of(survey.machines, is_new)) return;
  const auto silent =
      attempt([&] { return unresponsive_members(leader.call(agent::etcd_members)); });
  for (const auto& name : silent.value.value_or(std::vector<std::string>{}))
    if (!survey.etcd_members.contains(name) ||
        survey.etcd_members.at(name))  // else it has never run
      survey.unresponsive_members.insert(name);
}

/// People cordon a broken node, so `--replace` does not pass that on.
void find_inheritances(const Client& api, Survey& survey) {
  survey.inheritances = read_inheritances(api);
  for (const auto& machine : survey.machines) {
    const auto old = survey.nodes.find(machine.spec.name);
    if (old == survey.nodes.end() || !has_predecessor(survey, machine)) continue;
    auto inheritance = inheritance_of(old->second);
    inheritance["spec"].erase("unschedulable");
    if (!inherited_marks(inheritance).empty()) survey.inheritances[old->first] = inheritance;
  }
}

/// They left the file while the only record of them was one that the kubelet can write.
void warn_of_unverified_marks(const Fleet& fleet, const Survey& survey) {
  for (const auto& machine : survey.machines) {
    const auto& spec = machine.spec;
    if (!machine.is_member() || !survey.nodes.contains(spec.name) ||
        survey.records.contains(spec.name))
      continue;
    const auto& node = survey.nodes.at(spec.name);
    const auto kept = removed_marks(marked_node(node, spec, applied_marks({}, spec.name, node)),
                                    marked_node(node, spec, annotated_marks(node)));
    if (!kept.empty())
      fleet.warn(spec.name, "it keeps its " + join(kept, ", ") +
                                ": only its kubelet says that an earlier apply set that; to remove "
                                "it, use `kubectl label` or `kubectl taint`");
  }
}

void warn_of_unchecked_machines(const MachinesFile& file, const Fleet& fleet,
                                const Survey& survey) {
  for (const auto& machine : survey.machines)
    if (!machine.facts && survey.nodes.contains(machine.spec.name) &&
        survey.version != file.version())
      fleet.warn(machine.spec.name, "its kubelet, flags and static pods were not checked against " +
                                        file.version() +
                                        "; it keeps its kubelet until a later run");
}

std::string how_to_set_clock(const SshTarget& ssh) {
  return fmt::format(
      "without a time server, give it this computer's time: ssh {}{} sudo date -s @$(date +%s)",
      ssh.port == 0 ? "" : fmt::format("-p {} ", ssh.port),
      shell_word((ssh.user.empty() ? "" : ssh.user + "@") + ssh.host));
}

unsigned minor_of_cluster(const MachinesFile& file, const Survey& survey) {
  return Version::parse(survey.version).value_or(*Version::parse(file.version())).minor;
}

bool is_network_due(const MachinesFile& file, const Client& api, Survey& survey) {
  auto& network = survey.network;
  const auto wanted = network_receipt(network);
  const auto receipt = api.get(api.path_of(wanted)).value_or(Json());
  if (network.choice.named.empty()) return value_in(receipt, "/data") != wanted["data"];
  if (is_receipt_of(network.choice, string_in(receipt, "/data/podNetwork"))) return false;
  choose_release(network, running_network(api), minor_of_cluster(file, survey));
  return network.release != nullptr;
}

void warn_of_lost_volumes(const MachinesFile& file, const ApplyChoices& choices, const Client& api,
                          const Fleet& fleet, const Survey& survey) {
  if (!removes_node(file, survey, choices)) return;
  const auto volumes = api.list("/api/v1/persistentvolumes");
  const auto unlisted = unlisted_nodes(file, survey);
  for (const auto& [name, node] : survey.nodes)
    if (std::ranges::count(choices.replace, name) > 0 ||
        (choices.prune && std::ranges::count(unlisted, name) > 0))
      if (const auto lost = volumes_lost_with(node, volumes); !lost.empty()) fleet.warn(name, lost);
}

void read_cluster(MachinesFile& file, const ApplyChoices& choices, Fleet& fleet, const Ports& here,
                  Survey& survey) {
  auto& leader = fleet.at(survey.leader);
  const Client api(leader.api(), {&here.clock, Seconds(30)});
  const auto stored = stored_configuration(api);
  survey.version = stored.kubernetes_version.text();
  survey.endpoint = with_port(stored.control_plane_endpoint, file.config.init.local_api.bind_port);
  survey.virtual_ip = shared_virtual_ip(api);
  for (const auto& node : cluster_nodes(api))
    survey.nodes[string_in(node, "/metadata/name")] = node;
  survey.records = read_json_entries(kMachineRecords, api);
  for (const auto& entry : read_json_entries(kBegunJoins, api))
    survey.begun_joins.insert(entry.first);
  read_etcd_members(file, choices, leader, survey);
  find_unresponsive_members(file, leader, survey);
  find_inheritances(api, survey);
  warn_of_lost_volumes(file, choices, api, fleet, survey);
  if (!file.holds_workloads) survey.suspended_webhooks = suspended_webhooks(api);
  survey.has_stale_hold = !file.holds_workloads && last_recovery(survey) &&
                          api.look(kRehearsalBinding) == Presence::present;
  survey_pod_network(file, api, survey);
  complete_from_cluster(stored, file);
  survey.has_own_backups = has_own_backups_record(api);
  survey.encryption_change = due_encryption_change(file, stored, api);
  survey.kube_proxy_server =
      attempt([&] { return kube_proxy_server(api).value_or(""); }).value.value_or("");
  survey.kube_proxy_tag = addon_tag(kKubeProxy, api);
  survey.has_deferred_addons = !deferred_addons(api).empty();
  survey_what_is_in_use(file, stored, api, fleet, survey);
  if (std::ranges::any_of(survey.nodes,
                          [](const auto& each) { return readiness(each.second).unknown; })) {
    const auto proxy = observe_kube_proxy(api);
    survey.kube_proxy_is_stuck = proxy.is_stuck() && proxy.trouble.empty();
  }
  survey.network_due =
      file.has_network_manifest() && !file.holds_workloads && is_network_due(file, api, survey);
}

std::vector<Cidr> machine_networks(const MachinesFile& file, const Survey& survey) {
  std::vector<Cidr> networks;
  for (const auto& machine : survey.machines)
    if (machine.spec.control_plane && machine.facts)
      for (const auto& text : machine.facts->networks)
        if (const auto network = parse_cidr(text)) networks.push_back(*network);
  for (const auto& machine : file.machines)  // a worker may be in another network
    if (const auto ip = parse_ip(machine.address)) networks.push_back({*ip, ip->bits()});
  return networks;
}

void fit_network(PodNetwork& network, MachinesFile& file, const Fleet& fleet,
                 const Survey& survey) {
  if (!survey.exists) require_complete_network(network.manifests);
  const auto fitted = fit_ranges(network, file.config.cluster.networking.pod_subnet,
                                 PodSubnetIs::open, machine_networks(file, survey));
  if (!fitted.pod_subnet.empty()) file.set_pod_subnet(fitted.pod_subnet);
  for (const auto& notice : fitted.notices) fleet.notify(survey.leader, notice);
}

void fit_network_addon(MachinesFile& file, const Fleet& fleet, Survey& survey) {
  if (!survey.addons) return;
  for (auto& addon : *survey.addons)
    if (addon.spec.pod_network && !addon.manifests.empty()) {
      PodNetwork network{{}, std::move(addon.manifests)};
      fit_network(network, file, fleet, survey);
      addon.manifests = std::move(network.manifests);
    }
}

/// A release is only downloaded when it is due, so a cluster that has its network needs no server.
void prepare_network(MachinesFile& file, const Fleet& fleet, const Ports& here, Survey& survey) {
  auto& network = survey.network;
  const auto minor = minor_of_cluster(file, survey);
  if (!survey.exists && !network.choice.named.empty()) choose_release(network, {}, minor);
  prefer_bundled_release(file, minor, network);
  if (network.release != nullptr && !unbundled(release_sources(network), file).empty()) return;
  download_release(network, minor, with_file_downloads(file, here));
  fit_network(network, file, fleet, survey);
}

/// By the scripts' own test, so that none of them refuses after other machines have changed.
std::string unsupported_system(Remote& remote) {
  const auto outcome = remote.run_program({"bash", "-c", ". ./input && require_system"},
                                          find_template("setup-common.sh").text);
  return attempt([&] { require_success(outcome); }).why;
}

/// The findings that setup-container.sh fixes.
constexpr const char* kFixedBySetup[] = {"CRI",
                                         "CgroupDriver",
                                         "ContainerRuntimeVersion",
                                         "AppArmor",
                                         "FileContent--proc-sys-net-ipv4-ip_forward",
                                         "FileContent--proc-sys-net-ipv6-conf-default-forwarding"};

/// The file as it would be if the machine's runtime were set up already.
MachinesFile with_runtime_set_up(MachinesFile file, const SeenMachine& machine) {
  const auto runtime = runtime_to_set_up(file, machine);
  if (std::ranges::count(packages_to_set_up(file, machine), runtime) == 0) return file;
  auto& node = file.documents["InitConfiguration"]["nodeRegistration"];
  if (file.config.init.node.cri_socket.empty()) node["criSocket"] = socket_of_runtime(runtime);
  if (!file.ignores("all"))
    for (const auto* check : kFixedBySetup) node["ignorePreflightErrors"].push_back(check);
  return file;
}

/// The same once it has the files that it is about to get.
MachinesFile with_files_written(MachinesFile file, const SeenMachine& machine) {
  if (!machine.due_file_sets.contains(kFilesSet)) return file;
  const auto& etcd = file.config.cluster.external_etcd;
  const auto& patches = file.config.init.patches_directory;
  auto& init = file.documents["InitConfiguration"];
  for (const auto& path : machine.due_file_sets.at(kFilesSet).paths) {
    if (!patches.empty() && path.starts_with(patches) && init.is_object()) init.erase("patches");
    if (etcd && !file.ignores("all") &&
        (path == etcd->ca_file || path == etcd->cert_file || path == etcd->key_file))
      for (const auto* check : {"ExternalEtcdClientCertificates", "ExternalEtcdVersion"})
        init["nodeRegistration"]["ignorePreflightErrors"].push_back(check);
  }
  if (init.is_null()) file.documents.erase("InitConfiguration");
  return file;
}

/// The same as the machine's own kubelet will see it. In a cluster that exists, CoreDNS runs
/// already, so a missing name server is only a warning.
MachinesFile with_own_resolver(MachinesFile file, const Survey& survey, const MachineSpec& spec) {
  if (spec.kubelet.contains("resolvConf"))
    file.documents["InitConfiguration"]["nodeRegistration"]["kubeletExtraArgs"].push_back(
        {{"name", "resolv-conf"}, {"value", spec.kubelet["resolvConf"]}});
  if (survey.exists) file.documents["InitConfiguration"]["skipPhases"] = {"addon"};
  return file;
}

/// `join` makes these only once it knows the cluster's configuration.
bool is_about_network(const std::string& check) {
  return check == "NameServer" || check == "ServiceRoute";
}

/// Before its packages are installed, only the machine itself can be judged.
bool is_about_hardware(const std::string& check, const MachineSpec& spec) {
  return check == "Disk" || check == "Clock" || is_about_network(check) ||
         (spec.control_plane &&
          (check == "NumCPU" || check == "Mem" || check == "Port" || check == "NetworkRanges"));
}

void run_preflight(const MachinesFile& file, const Survey& survey, const SeenMachine& machine,
                   Remote& remote, const Fleet& fleet) {
  const auto& spec = machine.spec;
  auto missing = missing_packages(file, machine);
  for (const auto* helper : {"keepalived", "haproxy", "skopeo"}) std::erase(missing, helper);
  const auto assumed = with_files_written(with_runtime_set_up(file, machine), machine);
  const auto warn = [&](const std::string& check, const std::string& text) {
    const auto is_fixed = [&](const char* each) { return check == each; };
    const bool sets_up = assumed.documents != file.documents;
    if (!sets_up || std::ranges::none_of(kFixedBySetup, is_fixed))
      fleet.warn(spec.name, check + ": " + text);
  };
  if (missing.empty() && !spec.control_plane)
    remote.run(node_command::join_preflight(assumed, spec),
               [&](const Event& event) { warn(event.subject, event.text); });
  const auto report =
      remote.query(node_command::preflight(with_own_resolver(assumed, survey, spec), spec));
  const auto counts = [&](const std::string& check) {
    return missing.empty() ? spec.control_plane || is_about_network(check)
                           : is_about_hardware(check, spec);
  };
  std::string faults;
  for (const auto& check : list_in(report, "/checks"))
    for (const auto& finding : list_in(check, "/findings")) {
      if (!counts(check.at("name"))) continue;
      const auto name = string_in(finding, "/name");
      // These are the checks of init, which cannot know that the machine will join.
      const bool is_in_use = survey.exists && name == "NetworkRanges";
      const auto remedy = is_in_use ? kRangeInUseRemedy : string_in(finding, "/remedy");
      const auto text = string_in(finding, "/what") + (remedy.empty() ? "" : "; " + remedy);
      if (finding.at("severity") == "error" && !is_in_use && (spec.control_plane || name != "Disk"))
        faults += fmt::format("\n  {}: {}", name, text);
      else
        warn(name, text);
    }
  if (!faults.empty()) throw Error("preflight failed" + faults, kIgnoreInFile);
}

/// Between members, the cluster's health says more.
void check_ports(const MachinesFile& file, const Survey& survey, const SeenMachine& from,
                 Remote& remote) {
  std::vector<TcpTarget> targets;
  for (const auto& to : survey.machines) {
    if (!to.facts || &to == &from || (to.is_member() && from.is_member())) continue;
    const auto add = [&](unsigned port) {
      targets.push_back({to.spec.name, to.spec.address, port});
    };
    if (to.spec.control_plane) add(file.config.init.local_api.bind_port);
    if (from.spec.control_plane) add(ports::kubelet);
    if (!from.spec.control_plane || !to.spec.control_plane || file.config.cluster.external_etcd)
      continue;
    add(ports::etcd_client);
    add(ports::etcd_peer);
  }
  std::vector<std::string> blocked;
  for (const auto& target : remote.blocked(targets))
    blocked.push_back(fmt::format("{} port {}", target.name, target.port));
  if (!blocked.empty())
    throw Error("it cannot reach " + join(blocked, ", "),
                "open these TCP ports in the firewalls between them");
}

/// Only as much as the time of the call cannot explain.
Millis clock_offset(Remote& remote, const Clock& clock) {
  const auto before = clock.now();
  const auto there = remote.now();
  return std::chrono::duration_cast<Millis>(
      there - std::clamp(there, before, std::max(before, clock.now())));
}

void check_machine(const MachinesFile& file, const Survey& survey, const SeenMachine& machine,
                   Remote& remote, const Fleet& fleet) {
  if (file.install_packages && !machine.unsupported_system.empty() &&
      !missing_packages(file, machine).empty())
    throw Error(machine.unsupported_system,
                "install its packages yourself, and set `install: nothing`");
  if (!machine.is_member() && machine.facts->unfinished == Unfinished::none)
    run_preflight(file, survey, machine, remote, fleet);
  check_ports(file, survey, machine, remote);
  if (machine.spec.control_plane && !file.virtual_ip.empty())
    remote.call(agent::check_virtual_ip,
                {file.virtual_ip, machine.spec.address,
                 machine.spec.name == survey.leader && survey.virtual_ip.empty()});
  if (machine.backup_due &&
      remote.run_program({"systemd-analyze", "calendar", "--", file.backup->schedule}).exit != 0)
    throw Error("invalid backup.schedule \"" + file.backup->schedule + "\"",
                "use one such as daily; see systemd.time(7)");
}

/// The API servers begin to verify the kubelets before the workers have their certificates.
void warn_of_hardening(const MachinesFile& file, const Survey& survey, const Fleet& fleet) {
  if (file.is_hardened && std::ranges::any_of(survey.settings, [](const Json& each) {
        return string_in(each, "/key").ends_with("kubelet-certificate-authority");
      }))
    fleet.warn(survey.leader,
               "with the hardened profile, `kubectl logs` and `exec` fail on each node until up to "
               "a minute after its turn, and each container gets the runtime's seccomp profile "
               "when it next starts");
}

void check_all_machines(const MachinesFile& file, Fleet& fleet, const Ports& here, Survey& survey) {
  std::mutex lock;
  std::map<std::string, Millis> offsets;
  fleet.each([&](const MachineSpec& spec, Remote& remote) {
    const auto& machine = survey.machine(spec.name);
    check_machine(file, survey, machine, remote, fleet);
    // settings come before an upgrade, so an unfinished one has them already
    if (survey.exists && spec.name == survey.leader && !is_upgrade(machine.facts->unfinished))
      plan_settings(file, remote, fleet, survey);
    const auto offset = clock_offset(remote, here.clock);
    const std::lock_guard held(lock);
    offsets[spec.name] = offset;
  });
  auto faults = clock_faults(offsets);
  for (auto& each : faults)
    if (!file.bundle.empty()) each.remedy = how_to_set_clock(survey.machine(each.name).spec.ssh);
  fleet.refuse_if_unfit(faults);
}

bool gets_kubelet_settings(const SeenMachine& machine, const Survey& survey) {
  const auto settings = survey.reconfigured.find(machine.spec.name);
  const auto files = machine.due_file_sets.find(kFilesSet);
  return (settings != survey.reconfigured.end() &&
          std::ranges::count(settings->second, "kubelet") > 0) ||
         (files != machine.due_file_sets.end() &&
          std::ranges::count(files->second.paths, paths::kubelet_overrides) > 0);
}

/// The kubelet's settings without those that the run may take away: the machine's own, and the
/// cluster's that have left the file.
Json lasting_kubelet_settings(Json settings, const std::string& node, const Survey& survey,
                              Remote& remote) {
  constexpr std::string_view kPrefix = "kubelet.";
  const auto own = kubelet_settings_in(remote.read(paths::kubelet_overrides));
  for (const auto& each : own.items()) settings.erase(each.key());
  for (const auto& each : survey.node_settings.value(node, Json::array()))
    if (const auto key = string_in(each, "/key");
        key.starts_with(kPrefix) && value_in(each, "/to").is_null())
      settings.erase(key.substr(kPrefix.size()));
  return settings;
}

/// Each node checks this again in its turn, but by then others have changed.
void check_kubelet_settings(const MachinesFile& file, Fleet& fleet, Survey& survey) {
  fleet.each([&](const MachineSpec& spec, Remote& remote) {
    auto& machine = survey.machine(spec.name);
    if (!machine.is_member() || !gets_kubelet_settings(machine, survey)) return;
    const auto before = kubelet_settings_in(remote.read(machine.facts->kubelet_config));
    auto after = lasting_kubelet_settings(before, spec.name, survey, remote);
    for (const auto& settings : {file.config.kubelet, spec.kubelet})
      if (settings.is_object()) after.merge_patch(settings);
    machine.settings_need_drain = !outdated_checkpoints(before, after).empty();
    const auto pods = pods_on(spec.name, Client(fleet.at(survey.leader).api()));
    if (const auto fault = pushed_out_pods(before, after, survey.nodes.at(spec.name), pods))
      throw Error(fault->what, fault->remedy);
  });
  fleet.refuse_if_unfit();
}

void add_api_server_args(const std::vector<Arg>& args, MachinesFile& file) {
  auto& own = file.config.cluster.api_server.extra_args;
  for (const auto& arg : args) {
    if (last_value(own, arg.name)) continue;
    own.push_back(arg);
    file.documents["ClusterConfiguration"]["apiServer"]["extraArgs"].push_back(
        {{"name", arg.name}, {"value", arg.value}});
  }
}

void add_encryption(MachinesFile& file) {
  add_api_server_args(encryption_args(), file);
  file.config.cluster.api_server.extra_volumes.push_back(encryption_volume());
  file.documents["ClusterConfiguration"]["apiServer"]["extraVolumes"] =
      value_in(cluster_configuration_json(file.config.cluster), "/apiServer/extraVolumes");
}

/// An init that was interrupted only continues with the configuration that it began with.
const MachineFacts* interrupted_init(const Survey& survey) {
  for (const auto& machine : survey.machines)
    if (machine.spec.control_plane && machine.facts &&
        machine.facts->unfinished == Unfinished::init)
      return &*machine.facts;
  return nullptr;
}

bool starts_with_graceful_shutdown(const Survey& survey) {
  const auto* begun = interrupted_init(survey);
  return begun != nullptr ? begun->init_has_graceful_shutdown : survey.control_planes().size() > 1;
}

bool starts_with_encryption(const MachinesFile& file, const Survey& survey) {
  if (file.names_encryption()) return false;
  const auto* begun = interrupted_init(survey);
  return begun != nullptr ? begun->init_encrypts_secrets : file.encrypts_secrets != false;
}

}  // namespace

void complete_from_cluster(const ClusterConfiguration& stored, MachinesFile& file) {
  if (file.has_pod_network() && file.config.cluster.networking.pod_subnet.empty() &&
      !stored.networking.pod_subnet.empty())
    file.set_pod_subnet(stored.networking.pod_subnet.text());
  if (file.endpoint().empty() && stored.control_plane_endpoint == api_balancer::endpoint)
    file.use_api_balancer();
  keep_named_file_volumes(stored, file);
  add_api_server_args(shutdown_args_of(stored), file);
  // A control plane that starts with the first one has to have the same configuration.
  if (secrets_are_encrypted(stored) && !file.names_encryption() && file.encrypts_secrets != false)
    add_encryption(file);
}

std::vector<Finding> clock_faults(const std::map<std::string, Millis>& offsets) {
  std::vector<Millis> sorted;
  for (const auto& entry : offsets) sorted.push_back(entry.second);
  std::sort(sorted.begin(), sorted.end());
  std::vector<Finding> faults;
  for (const auto& [name, offset] : offsets)
    if (const auto skew = offset - sorted[sorted.size() / 2]; std::chrono::abs(skew) > kClockSkew)
      faults.push_back(
          {Finding::Weight::error, name, "",
           fmt::format("its clock is {} {} the others", in_words(std::chrono::abs(skew)),
                       skew > Millis(0) ? "ahead of" : "behind"),
           "on every machine: timedatectl set-ntp true"});
  return faults;
}

void survey_systems(Fleet& fleet, Survey& survey) {
  fleet.each([&](const MachineSpec& spec, Remote& remote) {
    auto& machine = survey.machine(spec.name);
    machine.unsupported_system = unsupported_system(remote);
  });
}

void survey_file_sets(const MachinesFile& file, Fleet& fleet, Survey& survey) {
  const auto is_upgrading = [](const SeenMachine& each) {
    return each.facts && is_upgrade(each.facts->unfinished);
  };
  const bool upgrading = std::ranges::any_of(survey.machines, [&](const SeenMachine& each) {
    return each.spec.control_plane && is_upgrading(each);
  });
  fleet.each([&](const MachineSpec& spec, Remote& remote) {
    auto& machine = survey.machine(spec.name);
    find_due_file_sets(file, machine, remote, fleet);
    if ((upgrading || is_upgrading(machine)) && machine.is_member() &&
        machine.due_file_sets.erase(kFilesSet) > 0)
      fleet.warn(spec.name, "the interrupted upgrade comes first; run apply again for its files");
  });
  fleet.refuse_if_unfit();
}

void survey_cluster(MachinesFile& file, const ApplyChoices& choices, Fleet& fleet, Ports& here,
                    Survey& survey) {
  refuse_open_recovery(file, survey);
  fleet.refuse_if_unfit(identity_faults(survey, file.endpoint()));
  if (const auto& leader = survey.machine(survey.leader);
      survey.exists && has_lost_address(leader) &&
      !attempt([&] { return fleet.at(leader.spec).api()->get("/readyz"); }))
    fleet.refuse_if_unfit({{Finding::Weight::error, survey.leader, "",
                            "its control plane still uses " + leader.facts->advertise_address +
                                ", which the machine no longer has",
                            "there: kcluster reconfigure address " + leader.spec.address +
                                "; it prints what the other nodes have to run"}});
  survey.network_due = file.has_network_manifest();
  if (!survey.exists && starts_with_graceful_shutdown(survey))
    add_api_server_args(graceful_shutdown_args(), file);
  if (!survey.exists && starts_with_encryption(file, survey)) add_encryption(file);
  if (survey.exists)
    fleet.attempt_on(survey.leader, [&] { read_cluster(file, choices, fleet, here, survey); });
  fleet.attempt_on(survey.leader, [&] { survey_users(file, fleet, here, survey); });
  fleet.refuse_if_unfit();
  choose_default_backups(survey, file);
  survey_backup_timers(file, here, fleet, survey);
  warn_of_unverified_marks(fleet, survey);
  if (survey.network_due) prepare_network(file, fleet, here, survey);
  fit_network_addon(file, fleet, survey);
  fleet.refuse_if_unfit(pod_network_faults(file, survey));
  if (survey.moves_to_calico) fleet.warn(survey.leader, notice_of_network_move(survey));
  fleet.refuse_if_unfit(apply_faults(file, survey, choices));
  survey_file_sets(file, fleet, survey);
  check_all_machines(file, fleet, here, survey);
  check_files_of_joining_control_planes(file, survey, fleet);
  warn_of_hardening(file, survey, fleet);
  check_control_plane_labels(file, fleet, survey);
  warn_of_unchecked_machines(file, fleet, survey);
  check_tunnel_port(file, survey, here.clock, fleet);
  check_kubelet_settings(file, fleet, survey);
}

void survey_addons(const MachinesFile& file, const AddonChoices& choices, Fleet& fleet, Ports& here,
                   Survey& survey) {
  fleet.refuse_if_unfit(named_addon_faults(file, survey));
  if (survey.exists)
    keep_default_storage_class(Client(fleet.at(survey.leader).api()), *survey.addons);
  auto allowed = choices;
  survey_kept_volumes(file, fleet.at(survey.leader), here.clock, allowed, survey);
  for (const auto& text : survey.volume_plan.warnings) fleet.warn(survey.leader, text);
  auto& plan = survey.addon_plan =
      plan_addons(file, survey, allowed, fleet.at(survey.leader), here);
  const auto networks = machine_networks(file, survey);
  refuse_network_in_addons(file, survey, fleet);
  for (const auto& step : plan.changes)
    for (const auto& each : step.objects)
      if (each.kind == ObjectChange::Kind::add)
        if (auto warning = check_cilium_pool(each.object, networks, file.machines.size()))
          plan.warnings.push_back(*warning);
  for (const auto& text : plan.warnings) fleet.warn(survey.leader, text);
  for (const auto& text : plan.notices) fleet.notify(survey.leader, text);
}

}  // namespace kcluster
