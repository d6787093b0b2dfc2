#include "phases/reconfigure/find_drift.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "config/print.h"
#include "http/memory_http.h"
#include "kube/kubeconfig.h"
#include "kube/kubelet_access.h"
#include "kube/kubelet_flag.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/image_name.h"
#include "manifest/addons.h"
#include "manifest/kubelet_files.h"
#include "manifest/merge_pod.h"
#include "manifest/static_pod.h"
#include "node/certs/authority.h"
#include "node/core_addons.h"
#include "node/reach.h"
#include "node/read_configuration.h"
#include "observe/cluster.h"
#include "observe/etcd.h"
#include "observe/membership.h"
#include "observe/node.h"
#include "observe/services.h"
#include "observe/surroundings.h"
#include "observe/upgrade_node.h"
#include "phases/reconfigure/configure.h"
#include "phases/reconfigure/found_changes.h"
#include "phases/reconfigure/report/drift.h"
#include "plan/certs/certificates.h"
#include "plan/certs/kubeconfigs.h"
#include "plan/components.h"
#include "plan/images.h"
#include "plan/join/settle.h"
#include "plan/kubelet.h"
#include "plan/pods/control_plane.h"
#include "plan/pods/etcd.h"
#include "plan/pods/mounts.h"
#include "report/objects.h"
#include "workflow/journal.h"

namespace kcluster {
namespace {

constexpr Millis kApiAnswer{5000};
constexpr std::size_t kContext = 3;

/// What this node should run, and who says so.
struct Wanted {
  Config config;
  bool control_plane = false;
  std::string server;                 ///< a worker's kubelet's; empty: not known
  std::optional<Kubeconfig> cluster;  ///< asked as the administrator; nullopt: it was not
  bool made_here = false;             ///< what the node was made with is noted on it
};

/// "name=value" each.
std::vector<Arg> args_in(const Json& list) {
  std::vector<Arg> args;
  for (const auto& each : list) {
    const auto text = each.is_string() ? each.get<std::string>() : std::string();
    const auto end = text.find('=');
    if (end != std::string::npos) args.push_back({text.substr(0, end), text.substr(end + 1)});
  }
  return args;
}

/// What a node was made with and no cluster keeps, as init or join noted it here.
void take_notes(const Files& files, Wanted& wanted) {
  for (const auto command : {Journaled::init, Journaled::join}) {
    const auto journal = read_journal(files, command);
    if (!journal || !journal->finished) continue;
    const auto& wishes = journal->wishes;
    const auto node =
        wishes.contains("node") && wishes["node"].is_object() ? wishes["node"] : wishes;
    auto& init = wanted.config.init;
    wanted.made_here = true;
    if (init.node.kubelet_extra_args.empty())
      init.node.kubelet_extra_args = args_in(list_in(node, "/kubeletExtraArgs"));
    if (init.patches_directory.empty()) init.patches_directory = string_in(node, "/patches");
  }
}

[[noreturn]] void refuse_unseen(const std::string& why) {
  throw Error("the cluster's configuration is not available: " + why,
              "to compare with a file instead: kcluster config diff --config FILE",
              Exit::preflight);
}

Wanted stored_for_control_plane(const std::string& kubeconfig, const Ports& ports) {
  const auto cluster = read_kubeconfig(kubeconfig_path(kubeconfig, ports), ports.files);
  const auto seen = attempt([&] {
    auto peer = endpoint(cluster);
    peer.timeout = kApiAnswer;
    return observe_upgrade_node(ports.files, ports.system, ports.etcd, Client(ports.http(peer)));
  });
  if (!seen) refuse_unseen(seen.why);
  auto origin = *seen;
  origin.kubelet_generated = false;  // what is stored is what kubelets are given
  return {upgraded_config(origin, origin.cluster.kubernetes_version.text(), {}), true, "", cluster,
          false};
}

Wanted stored_for_worker(const Ports& ports) {
  const auto seen = attempt([&] {
    auto access = kubelet_access(ports.files);
    access.endpoint.timeout = kApiAnswer;
    return observe_cluster(Client(ports.http(access.endpoint)), access.node, ports.clock);
  });
  if (const auto fault =
          seen ? "" : observe_services(ports.files, ports.system, ports.clock.now()).credentials_fault;
      !fault.empty())
    throw Error("the cluster's configuration is not available: " + fault,
                "renew it: `kcluster apply -f FILE`, or here `kcluster certs recover`",
                Exit::preflight);
  if (!seen) refuse_unseen(seen.why);
  const auto member = observe_membership(ports.files);
  return {joined_config(member, seen->configuration, seen->kubelet), false, seen->server,
          std::nullopt, false};
}

Wanted from_file(const std::string& file, const Ports& ports) {
  InitFlags flags;
  flags.config = file;
  auto config = read_wishes(flags, ports);
  if (config.cluster.kubernetes_version.empty())
    throw Error(file + " has no kubernetesVersion", "add the version that the cluster runs",
                Exit::usage);
  auto member = observe_membership(ports.files);
  member.node.kubelet_extra_args = config.init.node.kubelet_extra_args;
  member.patches_directory = config.init.patches_directory;
  auto wanted = joined_config(member, config.cluster, config.kubelet);
  return {std::move(wanted), member.control_plane.has_value(), "", std::nullopt, false};
}

Wanted wanted_here(const DriftOptions& options, const Ports& ports) {
  const bool control_plane = manifest_place(ports.files, "kube-apiserver").has_value();
  auto wanted = options.config  ? from_file(*options.config, ports)
                : control_plane ? stored_for_control_plane(options.kubeconfig, ports)
                                : stored_for_worker(ports);
  if (options.patches) wanted.config.init.patches_directory = absolute(*options.patches);
  take_notes(ports.files, wanted);
  return wanted;
}

using Drifts = std::vector<Drift>;

void add(std::optional<Drift> drift, Drifts& all) {
  if (drift) all.push_back(*std::move(drift));
}

/// Which patch release of etcd a node has depends on the kubeadm that it was last upgraded with.
Config with_running_etcd(Config config, const Files& files) {
  const auto pod = attempt([&] { return manifest_pod(files, "etcd"); }).value.value_or(Json());
  const auto tag = image_tag(pod_image(pod, "etcd"));
  const auto running = Version::parse(tag);
  const auto usual = Version::parse(image_tag(etcd_image(config.cluster)));
  auto& configured = config.cluster.local_etcd.image_tag;
  if (configured.empty() && running && usual && running->minor == usual->minor) configured = tag;
  return config;
}

void compare_pods(const Wanted& wanted, const Surroundings& around, const Files& files,
                  Drifts& all) {
  const auto plan = plan_control_plane(wanted.config, around);
  const auto etcd = plan_etcd(with_running_etcd(wanted.config, files), around);
  std::vector<const StaticPodPlan*> pods{&plan.apiserver, &plan.controller_manager,
                                         &plan.scheduler};
  if (etcd.local) pods.push_back(&etcd.pod);
  const auto here = plan_pods_here(manifests_here(files), wanted.config, around, false);
  for (const auto* pod : pods) {
    const auto path = manifest_path(pod->name);
    auto drift = pod_drift(path, patched_pod(*pod, around.patches), files.read(path));
    if (!drift) continue;
    drift->changes =
        merged_pod(*pod, around.patches, here, wanted.config.cluster.kubernetes_version.text())
            .changes;
    all.push_back(*std::move(drift));
  }
}

void compare_kubelet(const Wanted& wanted, const Surroundings& around, const Files& files,
                     Drifts& all) {
  const auto plan = plan_kubelet(wanted.config, around);
  const auto texts = kubelet_files(plan);
  const auto path = kubelet_config_file(files);
  add(document_drift("kubelet", path, one_mapping(texts.config, path).value_or(Json::object()),
                     files.read(path)),
      all);
  add(flags_drift(paths::kubelet_flags, plan.flags, files.read(paths::kubelet_flags).value_or(""),
                  wanted.made_here ? Beyond::drift : Beyond::own),
      all);
}

void compare_certificates(const Wanted& wanted, const Files& files, Drifts& all) {
  for (const auto& row : plan_certificates(wanted.config).rows) {
    if (row.sans.empty()) continue;
    const auto chain = read_certificates(files, row.certificate);
    if (chain)
      add(sans_drift(row.certificate, row.sans, chain->front().sans()), all);
    else
      all.push_back({"certificate", row.certificate, row.certificate + ": does not exist\n"});
  }
}

void compare_server(const std::string& path, const std::string& server, const std::string& other,
                    const Files& files, Drifts& all) {
  if (!files.look(path)) return;
  const auto there = read_kubeconfig(path, files).server;
  if (there == server || (!other.empty() && there == other)) return;
  all.push_back(
      {"kubeconfig", path, fmt::format("{}: points to {} instead of {}\n", path, there, server)});
}

void compare_kubeconfigs(const Wanted& wanted, const Files& files, Drifts& all) {
  if (!wanted.control_plane) {
    if (!wanted.server.empty()) compare_server(paths::kubelet_conf, wanted.server, "", files, all);
    return;
  }
  for (const auto& row : plan_kubeconfigs(wanted.config).rows)
    compare_server(row.path, row.server, row.other_server, files, all);
}

/// Written to memory over the cluster, which notes what would change.
void compare_proxy(const Wanted& wanted, const Surroundings& around, const Ports& ports,
                   Drifts& all) {
  if (!wanted.cluster) return;
  const auto proxy = plan_proxy(wanted.config, around);
  if (!proxy.wanted) return;
  const auto memory = std::make_shared<MemoryHttp>(ports.http(endpoint(*wanted.cluster)));
  Client api(memory);
  addon(proxy_objects(proxy), api);
  for (auto& diff : object_diffs(memory->sent(), kContext))
    all.push_back({"object", diff.title, diff.text});
}

/// Those that whoever made this control plane had, and handed on to all that it made.
std::vector<EnvVar> proxies_here(const Files& files) {
  std::vector<EnvVar> out;
  const auto pod =
      attempt([&] { return read_component_pod(files, "kube-apiserver"); }).value.value_or(Json());
  for (const auto& variable : list_in(pod_container(pod, "kube-apiserver"), "/env"))
    if (const auto name = string_in(variable, "/name"); lower(name).ends_with("_proxy"))
      out.push_back({name, variable});
  return out;
}

Surroundings surroundings_here(const Wanted& wanted, const Ports& ports) {
  auto around = observe_surroundings(wanted.config, ports.files, ports.system, {});
  around.proxies = proxies_here(ports.files);
  // No stored configuration has the node's address; init and join choose it.
  if (const auto flag = kubelet_flag(ports.files, "--node-ip"); flag.path == paths::kubelet_flags)
    around.node_ip = flag.value;
  return around;
}

bool can_adopt(const Wanted& wanted, const Surroundings& around, const Files& files) {
  if (!wanted.cluster) return false;  // a worker, or a comparison with a file
  const auto config = attempt([&] { return adopted(wanted.config, around, files); });
  return config && cluster_configuration_json(config->cluster) !=
                       cluster_configuration_json(wanted.config.cluster);
}

Drifts compare(const Wanted& wanted, const Surroundings& around, const Ports& ports) {
  Drifts all;
  if (wanted.control_plane) compare_pods(wanted, around, ports.files, all);
  compare_kubelet(wanted, around, ports.files, all);
  if (wanted.control_plane) compare_certificates(wanted, ports.files, all);
  compare_kubeconfigs(wanted, ports.files, all);
  compare_proxy(wanted, around, ports, all);
  return all;
}

void report_copies(const Wanted& wanted, const Files& files, Report& report) {
  if (!wanted.control_plane) return;
  const auto copies = files_to_copy(wanted.config.cluster);
  std::vector<std::string> missing;
  for (const auto& file : copies)
    if (!files.look(file.path)) missing.push_back(file.path);
  report.results.push_back(copies_result(copies, missing));
}

/// Compares with the configuration, and returns it. What was found before may be why the cluster
/// does not answer: then it is reported alone.
std::optional<Config> compare_rest(const DriftOptions& options, Ports& ports, NodeDrift& found) {
  auto& drifts = found.drifts;
  const auto rest = [&] {
    auto wanted = wanted_here(options, ports);
    const auto around = surroundings_here(wanted, ports);
    for (auto& each : compare(wanted, around, ports)) drifts.push_back(std::move(each));
    found.can_adopt = !drifts.empty() && can_adopt(wanted, around, ports.files);
    ports.report.results.push_back(drift_result(drifts));
    report_copies(wanted, ports.files, ports.report);
    return std::move(wanted.config);
  };
  if (drifts.empty() || options.config) return rest();
  const auto done = attempt(rest);
  if (done) return done.value;
  ports.report.results = {drift_result(drifts)};
  tell(ports.tell, {Event::Kind::warning, "config diff", "nothing else was compared: " + done.why});
  return std::nullopt;
}

/// How its member joined is no setting, so those flags stay as they are.
Json with_own_membership(Json etcd, const Files& files) {
  const auto own = attempt([&] { return manifest_pod(files, "etcd"); }).value.value_or(Json());
  const auto is_membership = [](const Json& flag) {
    return string_in(flag, "").starts_with("--initial-cluster");
  };
  if (own.is_null()) return etcd;
  auto& command = etcd["spec"]["containers"][0]["command"];
  command.erase(std::remove_if(command.begin(), command.end(), is_membership), command.end());
  for (const auto& flag : list_in(own, "/spec/containers/0/command"))
    if (is_membership(flag)) command.push_back(flag);
  return etcd;
}

void add_configured_pods(const Wanted& wanted, const Surroundings& around, const Files& files,
                         std::map<std::string, std::string>& texts) {
  const auto plan = plan_control_plane(wanted.config, around);
  std::vector<StaticPodPlan> pods{plan.apiserver, plan.controller_manager, plan.scheduler};
  if (const auto etcd = plan_etcd(with_running_etcd(wanted.config, files), around); etcd.local)
    pods.push_back(etcd.pod);
  for (const auto& each : pods) {
    const auto path = manifest_path(each.name);
    const auto pod = patched_pod(each, around.patches);
    if (attempt([&] { return pod_drift(path, pod, files.read(path)).has_value(); }).value != false)
      texts[path] = write_yaml(each.name == "etcd" ? with_own_membership(pod, files) : pod);
  }
}

}  // namespace

std::map<std::string, std::string> configured_files(const std::optional<Config>& control_plane,
                                                    const Ports& ports) {
  auto wanted = control_plane ? Wanted{*control_plane, true, "", std::nullopt, false}
                              : stored_for_worker(ports);
  const auto& files = ports.files;
  take_notes(files, wanted);
  const auto around = surroundings_here(wanted, ports);
  std::map<std::string, std::string> texts;
  if (control_plane) add_configured_pods(wanted, around, files, texts);
  const auto kubelet = kubelet_files(plan_kubelet(wanted.config, around));
  const std::string path = paths::kubelet_config;
  const auto differs = attempt([&] {
    return document_drift("kubelet", path, required(one_mapping(kubelet.config, path), ""),
                          files.read(path)).has_value();
  });
  if (differs.value != false && kubelet_config_file(files) == path) texts[path] = kubelet.config;
  // No configuration of the cluster has a node's own flags.
  if (!files.look(paths::kubelet_flags)) texts[paths::kubelet_flags] = kubelet.flags;
  return texts;
}

NodeDrift find_drift(const DriftOptions& options, Ports& ports) {
  NodeDrift found{found_changes(ports.files, ports.system.facts().hostname)};
  found.config = compare_rest(options, ports, found);
  return found;
}

}  // namespace kcluster
