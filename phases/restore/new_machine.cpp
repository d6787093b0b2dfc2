#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "config/print.h"
#include "kube/client.h"
#include "kube/kubeconfig.h"
#include "kubernetes/image_name.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "node/advance.h"
#include "node/api.h"
#include "node/cluster_objects.h"
#include "node/endpoint/api_balancer.h"
#include "node/reach.h"
#include "node/read_configuration.h"
#include "node/restart.h"
#include "observe/etcd.h"
#include "observe/node.h"
#include "phases/backup/archived_files.h"
#include "phases/backup/stored_data.h"
#include "phases/init/workflow.h"
#include "phases/network/bridge.h"
#include "phases/network/bridge_commands.h"
#include "phases/network/virtual_ip_commands.h"
#include "phases/reconfigure/plan/change.h"
#include "phases/restore/archived_cluster.h"
#include "phases/restore/isolate.h"
#include "phases/restore/notes.h"
#include "phases/restore/publish.h"
#include "phases/restore/webhooks.h"
#include "phases/restore/workflow.h"
#include "plan/endpoint.h"

namespace kcluster {
namespace {

/// The restored data hold what these would write.
constexpr const char* kThere[] = {"controller-accounts", "upload-config", "upload-certs",
                                  "bootstrap-token",     "addon",         "pod-network",
                                  "show-join-command"};

void require_new_machine(const Files& files) {
  if (read_begun_restore(files)) return;  // cut off: it goes on
  if (const auto place = manifest_place(files, "etcd"))
    throw Error("this node is already a control plane: " + place->string(),
                "--pki is for a machine without a cluster; here: kcluster etcd restore FILE",
                Exit::usage);
}

/// The cluster's configuration from the archive, the node's part from the user.
void write_configuration(const std::string& node, const std::string& cluster,
                         const std::string& kubelet, Files& files) {
  std::string text = cluster;
  if (!kubelet.empty()) text += "---\n" + kubelet;
  if (!node.empty()) text += "---\n" + node;
  files.make_dir(paths::etcd_restore, 0700);
  files.write(kRestoredConfiguration, text, {0600});
}

/// Of several, the first does what the cluster needs only once.
bool is_first(const std::string& node, const InitOptions& init) {
  return init.etcd_members.empty() || init.etcd_members.front().name == node;
}

void require_planned(const InitConfiguration& own, const InitOptions& init) {
  const auto peer_url = etcd_peer_url(own.local_api.advertise_address);
  const auto is_own = [&](const InitialMember& each) {
    return each.name == own.node.name && each.peer_url == peer_url;
  };
  if (!init.etcd_members.empty() && std::ranges::none_of(init.etcd_members, is_own))
    throw Error(fmt::format("the restore file has no member {} at {}", own.node.name, peer_url),
                "set this node's name and address in the InitConfiguration of --config",
                Exit::usage);
}

/// Without a restore file, this node is etcd's only member.
InitOptions init_options(const RestoreOptions& options, const std::optional<RestoreSpec>& planned) {
  InitOptions init;
  if (planned) init.etcd_members = parse_members(planned->members);
  init.flags.config = kRestoredConfiguration;
  init.flags.skip_phases.assign(std::begin(kThere), std::end(kThere));
  init.flags.ignore_preflight_errors = options.ignore_preflight_errors;
  init.virtual_ip = options.virtual_ip;
  if (!options.node_name.empty()) init.flags.node_name = options.node_name;
  return init;
}

Config with_endpoint(Config config, const RestoreOptions& options) {
  if (const auto endpoint = options.endpoint + options.virtual_ip; !endpoint.empty())
    config.cluster.control_plane_endpoint = endpoint;
  return config;
}

SeenRestore as_planned(const Prepared& prepared) {
  const auto& address = prepared.settled.init.local_api.advertise_address;
  SeenRestore seen;
  seen.etcd = SeenEtcdPod{
      prepared.settled.init.node.name, etcd_peer_url(address), prepared.plan.etcd.data_dir, {}};
  seen.etcd_version = image_tag(prepared.plan.etcd.pod.image);
  return seen;
}

BegunRestore begin(const RestoreOptions& options, const BackupFile& backup, const Advance& pace,
                   const SeenRestore& seen, const Ports& ports) {
  const auto identity = snapshot_identity(backup.snapshot());
  if (const auto begun = read_begun_restore(ports.files); begun && begun->spec.snapshot == identity)
    return *begun;
  return {begin_restore(options, backup, pace, seen, ports.clock), backup.name()};
}

/// This node's name and address as init will choose them. Needs none of the cluster's files.
InitConfiguration own_settings(const InitOptions& init, Ports ports) {
  ports.tell = {};  // prepare_init() reports the warnings
  const auto wanted = read_init_input(init, ports).wishes;
  const auto seen = observe_node(ports.files, ports.system, ports.cri, wanted.init.node.cri_socket);
  return settle_valid(wanted, seen, ports.tell).init;
}

/// People let workloads run on a control plane by removing its taint.
void keep_node_schedulable(const StoredData& stored, MarkControlPlanePlan& mark) {
  const auto node = stored.nodes.find(mark.node);
  if (node == stored.nodes.end() || role_of(node->second) != NodeRole::control_plane) return;
  for (const auto& taint : list_in(node->second, "/spec/taints"))
    if (string_in(taint, "/key") == names::control_plane_label) return;
  std::erase_if(mark.taints,
                [](const Taint& each) { return each.key == names::control_plane_label; });
}

/// The kubelet would start the pods that the backup has for its name.
void require_separate_copy(const RestoreOptions& options, const std::string& node,
                           const Config& archived, const StoredData& stored) {
  if (options.choices.rehearsal == Rehearsal::none) return;
  if (const auto fault = foreign_etcd_fault(archived.cluster); !fault.empty())
    throw Error("the copy would write to the original's etcd: " + fault,
                kDrillInstead, Exit::usage);
  if (const auto fault = hold_fault(archived.cluster, options.choices.rehearsal); !fault.empty())
    throw Error(fault, kDrillInstead, Exit::usage);
  if (options.endpoint.empty() || stored.nodes.contains(node))
    throw Error("a rehearsal needs an endpoint and a node name that the original does not use",
                "set them with --control-plane-endpoint and --node-name", Exit::usage);
}

/// Writes init's configuration and, if the node is accepted, the cluster's files. Where the
/// configuration names the address of the archived node, as the endpoint for example, it gets this
/// node's.
Prepared prepare_node(const RestoreOptions& options, InitOptions init, const BackupFile& backup,
                      const Config& old, const Files& archived, const StoredData& stored,
                      Runner& runner) {
  auto& ports = runner.ports();
  const auto cluster = write_yaml(cluster_configuration_json(old.cluster));
  const auto kubelet = archived.read(paths::kubelet_config).value_or("");
  const auto node =
      options.node_config.empty() ? "" : read_configuration(options.node_config, ports.files);
  write_configuration(node, cluster, kubelet, ports.files);
  const auto own = own_settings(init, ports);
  const auto& from = old.init.local_api.advertise_address;
  const auto& to = own.local_api.advertise_address;
  require_planned(own, init);
  require_separate_copy(options, own.node.name, old, stored);
  require_virtual_ip(options.virtual_ip, to, runner.observed());
  if (wants_api_balancer(old.cluster.control_plane_endpoint, runner.observed()))
    require_api_balancer(ports.files, ports.system);
  put_cluster_files(*backup.archive(), backup.bytes(), cluster, ports.files, ports.tell);
  if (!is_first(own.node.name, init))
    init.flags.skip_phases.insert(init.flags.skip_phases.end(),
                                  {"kubeconfig/super-admin", "leaders"});
  if (!from.empty())
    write_configuration(node, replace_address(cluster, from, to),
                        replace_address(kubelet, from, to), ports.files);
  auto prepared = prepare_init(init, Scope::whole, ports);
  prepared.plan.preflight.checks.etcd_data.clear();  // by then the restored data are there
  keep_node_schedulable(stored, prepared.plan.mark);
  return prepared;
}

/// The machine is new, so nothing is set aside: what was built is the first that lies there.
void place_data(const BegunRestore& begun, const EtcdRestorePlan& plan, Files& files) {
  write_begun_restore(begun, files);
  build_data(plan, files);
  swap_data(plan, files);
}

IsolationPlan plan_isolation(const EtcdRestorePlan& restore, const Prepared& prepared,
                             const StoredData& stored) {
  IsolationPlan plan{restore.rehearsal,
                     std::string(url_endpoint(prepared.plan.server)),
                     {},
                     member_names(restore.spec.members)};
  for (const auto& node : stored.nodes) plan.nodes.push_back(node.first);
  return plan;
}

void adapt_restored_cluster(const EtcdRestorePlan& plan, const Prepared& prepared,
                            const StoredData& stored, Ports& ports) {
  const auto& init = prepared.plan;
  const auto observed = read_only(ports, init.cri_socket);
  const auto user = strongest_endpoint(init.api, ports.files);
  const auto missing = [&] { return failed_probe("kube-apiserver", user, observed, init.wait); };
  await_restart({"kube-apiserver", init.wait.components_limit}, missing, observed);
  Client api(ports.http(user), {&ports.clock, api_patience});
  suspend_webhooks(plan.rehearsal == Rehearsal::workloads_held ? SuspendedFor::all_requests
                                                               : SuspendedFor::cluster_requests,
                   api, ports.tell);
  if (plan.rehearsal != Rehearsal::none)
    isolate_copy(plan_isolation(plan, prepared, stored), api, ports.clock, ports.tell);
}

/// It runs as soon as the API server does. A rehearsal's scheduler starts only after it.
void add_adaptation(const EtcdRestorePlan& plan, const std::function<void()>& adapt,
                    std::vector<Step>& steps) {
  std::vector<Step> added{{"webhooks", "suspend the webhooks whose pods may be lost", adapt}};
  if (plan.rehearsal != Rehearsal::none) {
    const auto scheduler = std::ranges::find(steps, "control-plane/scheduler", &Step::name);
    added = {{"isolate", "cut the copy off from the original cluster", adapt}};
    if (scheduler != steps.end()) {
      added.push_back({"scheduler", scheduler->summary, scheduler->run});
      steps.erase(scheduler);
    }
  } else if (!plan.suspend_webhooks) {
    return;
  }
  steps.insert(std::ranges::find(steps, "wait-control-plane", &Step::name), added.begin(),
               added.end());
}

/// The burnt down nodes are still listed.
Result what_is_left(const RestoreSpec& spec, const Ports& ports) {
  const auto api = own_client(ports);
  const auto restored = member_names(spec.members);
  auto words = fmt::format("The cluster is restored, with {}.\n",
                           restored.size() == 1 ? "this node as its only control plane"
                                                : "the control planes " + join(restored, ", "));
  Json gone = Json::array();
  const auto nodes = api.get("/api/v1/nodes");
  for (const auto& node : nodes ? list_in(*nodes, "/items") : Json::array()) {
    const auto name = string_in(node, "/metadata/name");
    if (std::ranges::count(restored, name) > 0) continue;
    gone.push_back(name);
    words += fmt::format(
        "{0} was a node of the cluster; if it no longer exists: kcluster node remove {0}\n", name);
  }
  words += "To join control planes and workers: kcluster join-command\n";
  return {"restored", {{"previousNodes", gone}, {"nodesOfBefore", gone}}, words};
}

void report_dry_run(const Prepared& prepared, const EtcdRestorePlan& plan,
                    const SnapshotReport& snapshot, Runner& runner) {
  run_init_phase(prepared, "preflight", runner);
  auto result = would_restore(plan, snapshot);
  result.words += fmt::format("with the cluster's keys, as a control plane at {}\n",
                              prepared.plan.api.local_url);
  runner.ports().report.results = {result};
}

}  // namespace

void restore_with_pki(const RestoreOptions& options, Runner& runner,
                      const std::function<void()>& show_result) {
  auto& ports = runner.ports();
  require_new_machine(ports.files);
  const auto pace = told_advance("verify", ports.tell, runner.stop());
  const BackupFile backup(options.backup, runner, pace);
  auto source = backup.source(pace);
  const auto old =
      with_endpoint(archived_configuration(backup, source.archived.get(), ports), options);
  backup.warn_of_gaps(ports.tell);
  const auto snapshot = examine_for_restore(source, backup.name(), *source.archived);
  runner.lock_node();
  std::optional<RestoreSpec> planned;
  if (!options.plan_file.empty()) planned = read_restore_file(options.plan_file, ports.files);
  const auto init = init_options(options, planned);
  const auto stored = read_stored_data(backup.snapshot());
  const auto prepared = prepare_node(options, init, backup, old, *source.archived, stored, runner);
  const auto seen = as_planned(prepared);
  const auto begun =
      planned ? BegunRestore{*planned, backup.name()} : begin(options, backup, pace, seen, ports);
  auto plan = plan_restore(begun.spec, seen, options.choices);
  source.pace = told_advance("restore", ports.tell, runner.stop());
  plan.file = backup.name();
  plan.source = &source;
  if (runner.dry_run()) {
    report_dry_run(prepared, plan, snapshot, runner);
    return show_result();
  }
  place_data(begun, plan, ports.files);
  const auto finish = [&] {
    auto api = admin_client(prepared.plan.api, ports.files, ports.http, ports.clock);
    if (is_first(plan.name, init))
      publish_control_plane(prepared.plan.api, begun.spec.id, ports.files, api, ports.clock,
                            ports.tell);
    if (bridge_wanted(api)) install_own_bridge(runner, [] {});
    ports.report.results = {what_is_left(begun.spec, ports)};
    show_result();
  };
  const auto adapt = [&] { adapt_restored_cluster(plan, prepared, stored, ports); };
  run_whole_init(prepared, init, runner, finish,
                 [&](std::vector<Step>& steps) { add_adaptation(plan, adapt, steps); });
}

}  // namespace kcluster
