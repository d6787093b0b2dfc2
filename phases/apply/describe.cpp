#include "phases/apply/describe.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/kubeconfig.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "kubernetes/nodes.h"
#include "kubernetes/paths.h"
#include "kubernetes/services.h"
#include "machines/records/machine_records.h"
#include "node/api.h"
#include "node/cluster_objects.h"
#include "node/endpoint/virtual_ip.h"
#include "observe/membership.h"
#include "phases/apply/in_use.h"
#include "phases/apply/undescribed.h"
#include "phases/network/bridge.h"
#include "phases/network/firewall.h"
#include "phases/reconfigure/observe/settings.h"
#include "phases/reconfigure/report/reconfigure.h"
#include "phases/reconfigure/running_settings.h"
#include "plan/machines/differences.h"
#include "plan/machines/documents.h"
#include "plan/machines/few_names.h"
#include "plan/machines/file_sets.h"
#include "status/api_balancer.h"
#include "status/kube_proxy.h"

namespace kcluster {

namespace {

// A Secret, since the text of a file and a chart's values may be confidential.
constexpr const char* kSetupKeys = "kcluster-setup";

std::string setup_keys_path() {
  return std::string("/api/v1/namespaces/kube-system/secrets/") + kSetupKeys;
}

/// `files` brings them back.
Json without_file_volumes(Json settings) {
  for (const auto* component : {"apiServer", "controllerManager", "scheduler"}) {
    Json volumes = Json::array();
    for (const auto& volume : list_in(settings, std::string("/") + component + "/extraVolumes"))
      if (!string_in(volume, "/name").starts_with(kFileVolumePrefix)) volumes.push_back(volume);
    if (settings[component].is_object()) settings[component].erase("extraVolumes");
    if (!volumes.empty()) settings[component]["extraVolumes"] = volumes;
  }
  return settings;
}

using Notes = std::vector<std::string>;

void note_settings(const RunningSettings& running, const std::string& own, Notes& notes) {
  for (const auto& [change, why] : running.stale)
    notes.push_back(why.empty() ? stale_words(change, "the cluster")
                                : stale_words(change, own) +
                                      "; this file has what is stored, since " + why);
}

void take_version(const std::string& running, Json& settings, Notes& notes) {
  const auto stored = Version::parse(string_in(settings, "/kubernetesVersion"));
  if (running.empty() || stored == Version::parse(running)) return;
  notes.push_back(stale_words({"kubernetesVersion", settings["kubernetesVersion"], running},
                              "the control plane"));
  settings["kubernetesVersion"] = running;
}

bool leads_to_cluster(const std::string& host_and_port, const Ports& ports) {
  auto endpoint = own_endpoint(ports.files);
  endpoint.url = "https://" + host_and_port;
  endpoint.server_name.clear();
  endpoint.timeout = Seconds(5);
  return static_cast<bool>(attempt([&] { return ports.http(endpoint)->get("/livez"); }));
}

/// Without an endpoint, a file with several control planes would ask for the API balancer.
void take_endpoint(const JoinConfiguration& member, const std::vector<Json>& nodes,
                   const Ports& ports, Json& settings, Notes& notes) {
  const auto stored = with_port(string_in(settings, "/controlPlaneEndpoint"),
                                member.control_plane->local_api.bind_port);
  if (stored.empty() && std::ranges::count_if(nodes, has_control_plane_role) < 2) return;
  const auto proxy = attempt([&] { return kube_proxy_server(own_client(ports)).value_or(""); });
  const auto in_use = endpoint_in_use(
      stored, {proxy.value.value_or(""), read_kubeconfig(paths::admin_conf, ports.files).server});
  if (in_use == stored || (!stored.empty() && leads_to_cluster(stored, ports))) return;
  notes.push_back(stale_endpoint_words(stored, in_use));
  settings["controlPlaneEndpoint"] = in_use;
}

void note_nodes(const std::vector<Json>& nodes, const std::string& own, const Json& settings,
                Notes& notes) {
  const auto version = string_in(settings, "/kubernetesVersion");
  std::vector<std::string> others;
  std::set<std::string> addresses;
  for (const auto& node : nodes) {
    const auto name = string_in(node, "/metadata/name");
    if (!is_control_plane_node(node) && (name == own || has_control_plane_role(node)))
      notes.push_back(name +
                      " lacks the label of a control plane; to add it: " + label_command(name));
    if (const auto address = internal_address(node);
        !addresses.insert(address).second || address.empty())
      notes.push_back("the Node " + name + " has no address of its own; write one into this file");
    if (Version::parse(string_in(node, "/status/nodeInfo/kubeletVersion")) !=
        Version::parse(version))
      others.push_back(name);
  }
  if (!others.empty())
    notes.push_back("the kubelet of " + few_names(others) + " is not at " + version +
                    ", so apply would install that version there");
}

/// `apply` logs in at the file's address, so a worker's kubelet must not choose it.
void take_recorded_addresses(const MachineRecords& records, std::vector<Json>& nodes,
                             Notes& notes) {
  for (auto& node : nodes) {
    const auto name = string_in(node, "/metadata/name");
    if (!records.contains(name) || has_control_plane_role(node)) continue;
    const auto recorded = parse_ip(string_in(records.at(name), "/address"));
    const auto reported = internal_address(node);
    if (!recorded || recorded->text() == reported) continue;
    notes.push_back(fmt::format(
        "the kubelet of {} reports {}, but the last apply reached it at {}, which this file has; "
        "correct that only if you have moved the machine",
        name, reported.empty() ? "no address" : reported, recorded->text()));
    node["status"]["addresses"] =
        Json::array({{{"type", "InternalIP"}, {"address", recorded->text()}}});
  }
}

/// As the key `runtime` has it; "": the Node does not say.
std::string runtime_of(const Json& node) {
  const auto version = string_in(node, "/status/nodeInfo/containerRuntimeVersion");
  return version.substr(0, version.find("://"));
}

/// Sets `runtime` if all nodes have the same. Returns the socket that the file must name instead,
/// because it is at another path or of another runtime; "": none.
std::string take_runtime(const std::vector<Json>& nodes, const NodeRegistration& own,
                         Json& machines, Notes& notes) {
  const auto usual = [](const std::string& socket) {
    const auto runtime = runtime_of_socket(socket);
    return runtime.empty() ? socket : socket_of_runtime(runtime);
  };
  auto own_socket = usual(own.cri_socket);
  std::map<std::string, std::vector<std::string>> by_runtime;
  for (const auto& node : nodes) {
    const auto name = string_in(node, "/metadata/name");
    auto runtime = runtime_of(node);
    // Since v1.34 a Node no longer says where its socket is.
    const auto socket =
        usual(string_in(node, "/metadata/annotations/kubeadm.alpha.kubernetes.io~1cri-socket"));
    if (runtime.empty()) continue;
    if (name != own.name && !socket.empty() && socket != own_socket &&
        (socket != socket_of_runtime(runtime) || runtime_of_socket(own_socket).empty()))
      runtime += " at " + socket;
    by_runtime[runtime].push_back(name);
  }
  if (by_runtime.size() > 1) {
    std::vector<std::string> groups;
    for (const auto& [runtime, names] : by_runtime)
      groups.push_back(runtime + " on " + few_names(names));
    notes.push_back("the nodes have different runtimes (" + join(groups, "; ") +
                    "), so this file names none; set `runtime` before you add a machine");
    return {};
  }
  if (by_runtime.empty() || own_socket.empty()) return {};
  if (runtime_of_socket(own_socket).empty()) {
    notes.push_back("kcluster does not install the runtime at " + own_socket +
                    "; a new machine must have it already");
    return own_socket;
  }
  const auto& runtime = by_runtime.begin()->first;
  if (!socket_of_runtime(runtime).empty()) machines["runtime"] = runtime;
  if (runtime == "cri-o") machines.erase("containerdVersion");
  return {};
}

std::set<std::string> managed_paths(const Json& machines) {
  std::set<std::string> all;
  for (const auto& file : list_in(machines, "/files")) all.insert(string_in(file, "/path"));
  return all;
}

std::string as_comments(const Notes& notes) {
  std::string text = notes.empty() ? "" : "# This file describes what runs. Note that:\n";
  for (auto note : notes) {
    std::ranges::replace_if(
        note, [](unsigned char c) { return c < ' '; }, ' ');
    text += "# - " + note + "\n";
  }
  return text;
}

/// Those that do not depend on the nodes.
Json machines_keys(const Client& api, const Ports& ports) {
  Json machines{
      {"podNetwork", bridge_wanted(api) ? builtin_network_name(shared_vxlan_port(api)) : "none"}};
  if (bridge_wanted(api)) machines["networkPolicies"] = has_firewall(api);
  if (const auto address = shared_virtual_ip(api);
      !address.empty() && balanced_servers(ports.files).empty())
    machines["endpoint"]["virtualIP"] = address;
  if (const auto user = ports.environment("SUDO_USER")) machines["ssh"]["user"] = *user;
  if (ports.files.look(fmt::format("{}/{}.timer", paths::systemd_units, certs_renew_timer)))
    machines["renewCertificates"] = true;
  const auto saved = string_in(api.get(setup_keys_path()).value_or(Json()), "/data/keys");
  const auto keys = parse_json(unbase64(saved).value_or(""));
  if (keys.is_object()) machines.update(keys);
  return machines;
}

}  // namespace

void save_setup_keys(const MachinesFile& file, Client& api) {
  if (!file.setup.written.empty())
    api.create_or_update(
        secret_object(names::kube_system, kSetupKeys, "keys", file.setup.written.dump()));
  else if (api.get(setup_keys_path()))
    api.remove(setup_keys_path());
}

Secret setup_checksum_key(const Client& api) {
  return Secret("kcluster-setup " +
                string_in(api.get(setup_keys_path()).value_or(Json()), "/metadata/uid"));
}

std::string describe_own_cluster(Ports& ports) {
  const auto member = observe_membership(ports.files);
  if (!member.control_plane)
    throw Error("this node is not a control plane", "run the command on one", Exit::usage);
  const auto api = own_client(ports);
  auto machines = machines_keys(api, ports);
  auto nodes = cluster_nodes(api);
  const auto records = read_json_entries(kMachineRecords, api);
  std::erase_if(nodes, [&](const Json& node) {
    return has_unmanaged_label(node) && !records.contains(string_in(node, "/metadata/name"));
  });
  const auto stored = observe_settings(api, member);
  const auto running = observe_running_settings(stored, member, ports);
  auto settings = running.settings;
  Notes notes;
  take_version(running.version, settings, notes);
  if (!machines.contains("endpoint")) take_endpoint(member, nodes, ports, settings, notes);
  note_settings(running, member.node.name, notes);
  note_nodes(nodes, member.node.name, settings, notes);
  const bool is_stale = !notes.empty();
  take_recorded_addresses(records, nodes, notes);
  const auto socket = take_runtime(nodes, member.node, machines, notes);
  std::ranges::move(
      undescribed(node_config(settings, member), running.stale, managed_paths(machines), ports),
      std::back_inserter(notes));
  if (machines.contains("files")) settings = without_file_volumes(settings);
  const auto text = describe_cluster(machines, nodes, records, settings, stored, member, socket);
  if (!notes.empty())
    tell(ports.tell,
         {Event::Kind::warning, "",
          std::string(is_stale ? "the cluster is not quite as its stored configuration says"
                               : "the file cannot describe all that runs") +
              "; see the comments at the top of the file"});
  return as_comments(notes) + text;
}

}  // namespace kcluster
