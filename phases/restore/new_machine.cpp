#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/warnings.h"
#include "kube/kubeconfig.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/names.h"
#include "kubernetes/nodes.h"
#include "kubernetes/services.h"
#include "manifest/static_pod.h"
#include "node/access_keeper.h"
#include "node/advance.h"
#include "node/api.h"
#include "node/endpoint/api_balancer.h"
#include "node/endpoint/virtual_ip.h"
#include "node/kubelet.h"
#include "node/preflight.h"
#include "node/reach.h"
#include "node/restart.h"
#include "node/user_phases/steps.h"
#include "observe/endpoint_node.h"
#include "observe/static_pods.h"
#include "phases/images/bundle.h"
#include "phases/init/hardening.h"
#include "phases/init/mark_control_plane.h"
#include "phases/init/prepare.h"
#include "phases/init/table.h"
#include "phases/init/wait_leaders.h"
#include "phases/network/bridge.h"
#include "phases/network/bridge_commands.h"
#include "phases/network/virtual_ip_commands.h"
#include "phases/reconfigure/endpoint.h"
#include "phases/restore/archived_cluster.h"
#include "phases/restore/isolate.h"
#include "phases/restore/keys.h"
#include "phases/restore/new_machine_checks.h"
#include "phases/restore/publish.h"
#include "phases/restore/runtime_settings.h"
#include "phases/restore/webhooks.h"
#include "plan/images.h"
#include "plan/machines/few_names.h"
#include "plan/machines/old_nodes.h"
#include "workflow/journalled.h"
#include "base/host_port.h"

namespace kcluster {
namespace {

using Plan = NewMachinePlan;
using Group = RestoredFile::Group;
using Words = std::vector<std::string>;

Client admin(const Plan& plan, Ports& ports) {
  return admin_client(plan.api, ports.files, ports.http, ports.clock);
}

ReadPorts reading(const Plan& plan, const Ports& ports) {
  return read_only(ports, plan.machine.cri_socket);
}

/// A group of files is written once. Whatever differs in a second run is the user's repair.
void place_once(Group group, const Plan& plan, Files& files, const std::function<void()>& write) {
  const auto& id = plan.begun.spec.id;
  auto note = read_new_machine(id, files).value_or(plan.note);
  const auto count = static_cast<unsigned>(group) + 1;
  if (note.groups_placed >= count) return;
  write();
  note.groups_placed = count;
  write_new_machine(id, note, files);
}

void restore_runtime(const Plan& plan, Ports& ports) {
  write_begun_restore(plan.begun, ports.files);
  if (!read_new_machine(plan.begun.spec.id, ports.files))
    write_new_machine(plan.begun.spec.id, plan.note, ports.files);
  place_once(Group::machine, plan, ports.files,
             [&] { restore_machine_settings(plan.replacement, plan.machine, ports); });
}

/// The cluster can be managed without the user's own pods, so their images are only warned of.
void pull_archived_images(const Plan& plan, Ports& ports) {
  Words own, others;
  for (const auto& file :
       static_pod_files(plan.note.has_placed_all() ? ports.files : *plan.replacement.result))
    for (const char* list : {"/spec/initContainers", "/spec/containers"})
      for (const auto& container : list_in(file.pod, list)) {
        const bool is_own = std::ranges::count(kControlPlanePods, string_in(container, "/name")) > 0;
        (is_own ? own : others).push_back(string_in(container, "/image"));
      }
  const auto runtime = ports.cri(plan.machine.cri_socket);
  if (const auto pause = pause_image(plan.config.cluster); runtime->has_image(pause))
    own.push_back(pause);  // It can stand in for a sandbox image that cannot be pulled.
  provide_images(plan_pull(plan.config, own), plan.machine.cri_socket, ports);
  settle_findings(try_pulls(plan_pull(plan.config, others), *runtime, ports.clock, ports.tell),
                  Words{"all"}, ports.tell);
}

void start_own_balancer(const Plan& plan, Ports& ports) {
  auto servers = balanced_servers(ports.files);
  servers.emplace_back(url_endpoint(plan.api.local_url));
  start_api_balancer(servers, ports.files, ports.system);
}

/// A second run may name another endpoint, because the archived one did not answer.
void follow_new_endpoint(const Plan& plan, Ports& ports) {
  auto note = read_new_machine(plan.begun.spec.id, ports.files).value_or(plan.note);
  if (note.endpoint == plan.machine.endpoint) return;
  name_in_certificate(plan_endpoint(std::string(url_endpoint(plan.endpoint_url)),
                                    observe_endpoint_node(*plan.replacement.result)),
                      ports.files, ports.clock.now());
  point_kubeconfigs_to(plan.endpoint_url, plan.api.local_url, ports.files);
  note.endpoint = plan.machine.endpoint;
  write_new_machine(plan.begun.spec.id, note, ports.files);
}

void restore_files(const Plan& plan, Ports& ports) {
  place_once(Group::node, plan, ports.files, [&] {
    // A kubelet that systemd keeps restarting must not read half of its files.
    if (ports.system.unit_file_state(kKubeletUnit)) ports.system.unit(kKubeletUnit, UnitAction::stop);
    write_restored(plan.replacement.files, Group::node, ports.files);
  });
  follow_new_endpoint(plan, ports);
}

void restore_data(const Plan& plan, Ports& ports) {
  if (!plan.has_own_etcd()) {
    if (!plan.note.has_placed_all())
      require_cluster_in_external_etcd(plan, *plan.replacement.result, ports);
    return;
  }
  if (!ports.files.look(plan.etcd.data_dir)) {
    const auto parent = Path(plan.etcd.data_dir).parent_path();
    if (!ports.files.look(parent)) ports.files.make_dir(parent, 0755);
    ports.files.make_dir(plan.etcd.data_dir, 0700);
  }
  build_data(plan.etcd, ports.files);
  if (ports.files.look(plan.etcd.built)) require_unused(plan.etcd, ports.files, ports.system);
  swap_data(plan.etcd, ports.files);
}

bool is_schedulers_manifest(const RestoredFile& file) {
  return file.path.filename() == "kube-scheduler.yaml";
}

/// A rehearsal's scheduler starts only once the copy is isolated.
void restore_static_pods(const Plan& plan, Ports& ports) {
  auto files = plan.replacement.files;
  if (plan.machine.is_copy) std::erase_if(files, is_schedulers_manifest);
  place_once(Group::static_pods, plan, ports.files,
             [&] { write_restored(files, Group::static_pods, ports.files); });
}

void start_scheduler(const Plan& plan, Ports& ports) {
  auto files = plan.replacement.files;
  std::erase_if(files, std::not_fn(is_schedulers_manifest));
  if (!ports.files.look(manifest_path("kube-scheduler")))
    write_restored(files, Group::static_pods, ports.files);
}

/// It restarts in a second run, to read what the user has repaired.
void start_kubelet(const Plan& plan, Ports& ports) {
  if (plan.begun.state == BegunRestore::State::finished && ports.system.active(kKubeletUnit) &&
      plan.note.endpoint == plan.machine.endpoint)
    return;
  hide_hardened_kubelet_files(ports.files, ports.system);
  ports.system.unit(kKubeletUnit, UnitAction::reload);
  const auto state = ports.system.unit_file_state(kKubeletUnit);
  if (!state)
    return tell(ports.tell, {Event::Kind::warning, kKubeletUnit,
                             "there is no kubelet unit: start the kubelet yourself"});
  if (state == "disabled") ports.system.unit(kKubeletUnit, UnitAction::enable);
  ports.system.unit(kKubeletUnit, UnitAction::restart);
}

/// Once is enough: after the API server's first compaction, the hash can no longer be asked for.
void prove_restored_etcd(const Plan& plan, Ports& ports) {
  wait_kubelet(plan.wait, reading(plan, ports));
  auto etcd = plan.etcd;
  etcd.limit = plan.wait.components_limit;
  start_etcd(etcd, ports.files, ports.etcd, reading(plan, ports));
  if (!plan.machine.has_begun) prove_etcd(etcd, ports.files, ports.etcd, ports.tell);
}

Client started_api(const Plan& plan, Ports& ports) {
  const auto observed = reading(plan, ports);
  const auto user = strongest_endpoint(plan.api, ports.files);
  const auto missing = [&] { return failed_probe("kube-apiserver", user, observed, plan.wait); };
  await_restart({"kube-apiserver", plan.wait.components_limit}, missing, observed);
  return Client(ports.http(user), {&ports.clock, api_patience});
}

void suspend_lost_webhooks(const Plan& plan, Ports& ports) {
  auto api = started_api(plan, ports);
  suspend_webhooks(SuspendedFor::cluster_requests, api, ports.tell);
}

void isolate(const Plan& plan, Ports& ports) {
  auto api = started_api(plan, ports);
  const bool holds = plan.etcd.rehearsal == Rehearsal::workloads_held;
  suspend_webhooks(holds ? SuspendedFor::all_requests : SuspendedFor::cluster_requests, api,
                   ports.tell);
  IsolationPlan isolation{plan.etcd.rehearsal,
                          std::string(url_endpoint(plan.endpoint_url)),
                          {},
                          member_names(plan.begun.spec.members)};
  for (const auto& node : plan.stored.nodes) isolation.nodes.push_back(node.first);
  isolate_copy(isolation, api, ports.clock, ports.tell);
}

void await_control_plane(const Plan& plan, Ports& ports) {
  wait_kubelet(plan.wait, reading(plan, ports));
  wait_components(plan.wait, strongest_endpoint(plan.api, ports.files), reading(plan, ports));
}

/// The Node of that name in the backup, if it was a control plane's; else null.
Json stored_control_plane(const Plan& plan, const std::string& name) {
  const auto found = plan.stored.nodes.find(name);
  return found != plan.stored.nodes.end() && is_control_plane_node(found->second) ? found->second
                                                                                  : Json();
}

/// People remove the taint to run workloads on a control plane, and the label to have MetalLB
/// announce them. So a Node that the backup has stays as it is, and a new one follows the old.
void mark_node(const Plan& plan, Client& api, const Clock& clock) {
  const auto& name = plan.machine.name;
  const auto path = "/api/v1/nodes/" + name;
  const auto present = api.get(path).value_or(Json());
  auto model = stored_control_plane(plan, name);
  if (model.is_null()) model = stored_control_plane(plan, plan.archived->configuration().init.node.name);
  if (is_control_plane_node(present) && !plan.taints &&
      (plan.stored.nodes.contains(name) || model.is_null()))
    return;
  auto inheritance = inheritance_of(model);
  inheritance["spec"].erase("unschedulable");
  const bool inherits_all = !plan.machine.is_copy &&
                            successor_address(*plan.archived, plan.machine) == plan.machine.address;
  auto mark = plan_mark_control_plane(plan.config);
  if (!model.is_null() && !plan.taints) {
    mark.taints.clear();
    for (const auto& taint : list_in(inheritance, "/spec/taints"))
      if (const auto key = string_in(taint, "/key"); inherits_all || key == names::control_plane_label)
        mark.taints.push_back({key, string_in(taint, "/value"), string_in(taint, "/effect")});
  }
  mark_control_plane(mark, api, clock);
  if (model.is_null()) return;
  api.change(path, [&](Json& node) {
    if (inherits_all) node = with_inheritance(node, inheritance);
    if (!value_in(model, "/metadata/labels").contains(names::exclude_balancers_label))
      node["metadata"]["labels"].erase(names::exclude_balancers_label);
  });
}

void register_control_plane(const Plan& plan, Ports& ports) {
  auto api = admin(plan, ports);
  mark_node(plan, api, ports.clock);
  if (!plan.virtual_ip.empty()) share_virtual_ip(plan.virtual_ip, plan.endpoint_url, api, ports);
  if (plan.has_api_balancer) join_api_balancer(api, ports);
}

ServingPlan serving_plan(const Plan& plan, const std::string& program = {}) {
  return plan_hardening(plan.config, program).serving;
}

void approve_serving_certificates(const Plan& plan, Ports& ports) {
  auto api = admin(plan, ports);
  const auto serving = serving_plan(plan, ports.system.facts().program);
  approve_own_serving(serving, ports.files, api, ports.clock);
  keep_approving(serving, ports.files, ports.system, ports.tell);
}

void publish(const Plan& plan, Ports& ports) {
  auto api = admin(plan, ports);
  restore_access(api, true, ports);
  publish_control_plane(plan.api, plan.begun.spec.id, ports.files, api, ports.clock, ports.tell);
}

void remove_tokens(const Plan& plan, Ports& ports) {
  auto restore = plan.etcd;
  restore.api = plan.api;
  remove_revived_tokens(restore, ports.files, ports.http, ports.clock, ports.tell);
}

/// The Nodes of lost machines are still in the cluster, so the result names them.
void report_result(const Plan& plan, Ports& ports) {
  const auto problems = verify_restored_node(plan, ports);
  Words restored{plan.machine.name};
  if (!plan.machine.members.empty()) restored = member_names(plan.begun.spec.members);
  auto words = fmt::format("The cluster is restored, with {}.\n",
                           restored.size() == 1 ? "this node as its only control plane"
                                                : "the control planes " + join(restored, ", "));
  if (!plan.has_own_etcd())
    words = "The control plane is restored. It uses the external etcd, whose data were not changed.\n";
  else if (plan.begun.state == BegunRestore::State::finished)
    words += "An earlier run restored this backup, so etcd's data were not changed. To return to "
             "the backup's data, run the command without --pki.\n";
  if (plan.has_own_etcd() && ports.files.look(plan.etcd.old))
    words += "The data that this machine had before are kept in " + plan.etcd.old + "\n";
  for (const auto& problem : problems) {
    tell(ports.tell, {Event::Kind::warning, "", problem});
    words += "But " + problem + "\n";
  }
  Json gone = Json::array();
  for (const auto& node : admin(plan, ports).list("/api/v1/nodes")) {
    const auto name = string_in(node, "/metadata/name");
    if (std::ranges::count(restored, name) > 0) continue;
    gone.push_back(name);
    words += fmt::format(
        "{0} was a node of the cluster; if it no longer exists: kcluster node remove {0}\n", name);
  }
  words += "To join control planes and workers: kcluster join-command\n";
  if (const auto stored = plan.archived->stored_configuration())
    if (const auto lacking = lacking_after_join(*plan.archived, *stored); !lacking.empty())
      words += "A control plane that joins will differ from this one in: " + join(lacking, ", ") + "\n";
  ports.report.results = {{"restored",
                           {{"previousNodes", gone},
                            {"changes", plan.replacement.changes},
                            {"problems", problems}},
                           words}};
}

// Where a phase does the work of one of init's it has that name, so users' phases keep their place.
constexpr Phase<Plan> kNewMachine[] = {
    {"runtime", "restore the registry settings and /etc/hosts", restore_runtime},
    {.name = "images",
     .summary = "pull the images that ran",
     .run = pull_archived_images,
     .read_only = true},
    {.name = "virtual-ip",
     .summary = "start keepalived with the virtual IP",
     .run = [](auto& p, auto& w) { start_virtual_ip(p.virtual_ip, p.machine.address, w); },
     .wanted = [](auto& p) { return !p.virtual_ip.empty(); }},
    {.name = "api-balancer",
     .summary = "start haproxy as this node's API balancer",
     .run = start_own_balancer,
     .wanted = [](auto& p) { return p.has_api_balancer; }},
    {"certs", "restore the certificates, the kubeconfigs and the other files", restore_files},
    {"etcd", "restore etcd's data, or check that the external etcd has them", restore_data},
    {"control-plane", "restore the static pod manifests", restore_static_pods},
    {"kubelet-start", "start the kubelet", start_kubelet},
    {.name = "prove",
     .summary = "compare etcd's members and data with the snapshot",
     .run = prove_restored_etcd,
     .wanted = [](auto& p) { return p.has_own_etcd(); }},
    {.name = "webhooks",
     .summary = "suspend the webhooks whose pods may be lost",
     .run = suspend_lost_webhooks,
     .wanted = [](auto& p) { return p.etcd.suspend_webhooks && !p.machine.is_copy; }},
    {.name = "isolate",
     .summary = "cut the copy off from the original cluster",
     .run = isolate,
     .wanted = [](auto& p) { return p.machine.is_copy; }},
    {.name = "scheduler",
     .summary = "restore the scheduler's manifest",
     .run = start_scheduler,
     .wanted = [](auto& p) { return p.machine.is_copy; }},
    {"wait-control-plane", "wait until the control plane is healthy", await_control_plane},
    {"endpoint", "check that the cluster's endpoint answers",
     [](auto& p, auto& w) { await_endpoint(p, w); }},
    {"mark-control-plane", "give this node the labels and taints that it had",
     register_control_plane},
    {.name = "approve-serving",
     .summary = "approve the kubelets' serving certificates",
     .run = approve_serving_certificates,
     .wanted = [](auto& p) { return serving_plan(p).wanted; }},
    {.name = "leaders",
     .summary = "wait until the controller manager and the scheduler hold their leases",
     .run = [](auto& p, auto& w) { wait_leaders(p.wait, admin(p, w), reading(p, w)); },
     .wanted = [](auto& p) { return p.is_first(); }},
    {.name = "publish",
     .summary = "publish the current CA and address in the cluster",
     .run = publish,
     .wanted = [](auto& p) { return p.is_first(); }},
    // A run that follows a finished one would delete the tokens that were created since.
    {.name = "tokens",
     .summary = "delete bootstrap tokens restored from the backup",
     .run = remove_tokens,
     .wanted = [](auto& p) { return p.is_first() && p.begun.state != BegunRestore::State::finished; }},
    {"verify", "check that everything runs as it was archived", report_result},
};

/// A trial from a Machines file ignores all checks, since the packages are not installed yet.
Step preflight_step(const Plan& plan, Runner& runner) {
  const auto check = [&plan, &runner] {
    auto& ports = runner.observed();
    if (!plan.has_own_etcd() && !plan.note.has_placed_all() &&
        !external_etcd_awaits_hosts(plan, ports.files))
      require_cluster_in_external_etcd(plan, *plan.replacement.result, ports);
    if (selected({"", plan.config.init.skip_phases}, "preflight")) check_new_machine(plan, ports);
    if (runner.dry_run() && std::ranges::count(plan.preflight.ignored, "all") > 0) return;
    require_virtual_ip(plan.virtual_ip, plan.machine.address, ports);
    if (plan.has_api_balancer) require_api_balancer(ports.files, ports.system);
  };
  return {.name = "preflight", .summary = "run preflight checks", .run = check, .read_only = true};
}

std::vector<Step> steps_of(const Plan& plan, Runner& runner) {
  auto steps = due_steps<Plan>(kNewMachine, plan, runner.ports(), {});
  const Selection selection{"", plan.config.init.skip_phases};
  std::erase_if(steps, [&](const Step& step) {
    return !step.wanted || (step.name == "mark-control-plane" && !selected(selection, step.name));
  });
  steps.insert(steps.begin(), preflight_step(plan, runner));
  const PhaseFacts facts{"init", plan.machine.name, "control-plane", plan.machine.address,
                         plan.config.cluster.kubernetes_version.text()};
  return UserPhases(facts, selection, runner).among(steps, row_names(init_table()));
}

/// While it is open the machine counts as no member, as during an init.
Journal journal_of(const Plan& plan) {
  auto config = running_configuration(plan.archived->stored_configuration(), *plan.replacement.result);
  config.init = plan.config.init;
  config.init.node.kubelet_extra_args = kubelet_extra_args_in(*plan.replacement.result);
  config.kubelet = plan.config.kubelet;
  Journal journal;
  journal.wishes = wishes_of(config, {}, {});
  return journal;
}

Result dry_run_result(const Plan& plan, const SnapshotReport& snapshot) {
  auto result = would_restore(plan.etcd, snapshot);
  if (!plan.has_own_etcd())
    result.words = "would leave the external etcd as it is: it has the backup's cluster\n";
  Words pods;
  for (const auto& file : static_pod_files(*plan.replacement.result)) pods.push_back(file.name());
  result.words += fmt::format("with the cluster's keys, as the control plane {} at {}\nstatic pods: {}\n",
                              plan.machine.name, plan.api.local_url, join(pods, ", "));
  for (const auto& change : plan.replacement.changes) result.words += change + "\n";
  result.value["changes"] = plan.replacement.changes;
  return result;
}

/// Those that have been changed on the machine since an earlier run wrote them.
Words repaired_files(const Plan& plan, const Files& files) {
  Words paths;
  for (const auto& file : plan.replacement.files)
    if (file.group == Group::static_pods && files.read(file.path) != file.content->reveal())
      paths.push_back(file.path);
  return paths;
}

void tell_plan(const Plan& plan, const Ports& ports) {
  if (!plan.note.has_placed_all()) {
    for (const auto& change : plan.replacement.changes)
      tell(ports.tell, {Event::Kind::notice, "plan", change});
  } else if (const auto repaired = repaired_files(plan, ports.files); !repaired.empty()) {
    tell(ports.tell, {Event::Kind::notice, "plan", "your changes stay in " + few_names(repaired)});
  }
}

void run_on_new_machine(const Plan& plan, Runner& runner, const std::function<void()>& show_result) {
  auto& ports = runner.ports();
  const auto finish = [&] {
    auto api = admin(plan, ports);
    const auto results = ports.report.results;
    if (bridge_wanted(api)) install_own_bridge(runner, [] {});
    ports.report.results = results;
    show_result();
    auto begun = plan.begun;
    begun.state = BegunRestore::State::finished;
    write_begun_restore(begun, ports.files);
  };
  try {
    run_journalled(steps_of(plan, runner), journal_of(plan), runner, finish);
  } catch (Error& error) {
    const auto note = read_new_machine(plan.begun.spec.id, ports.files);
    if (error.exit != Exit::interrupted && note && note->has_placed_all())
      error.remedy += std::string(error.remedy.empty() ? "" : "; ") +
                      "a second run keeps whatever you correct in the restored files";
    throw;
  }
}

}  // namespace

void restore_with_pki(const RestoreOptions& options, Runner& runner,
                      const std::function<void()>& show_result) {
  auto& ports = runner.observed();
  require_new_machine(ports.files);
  const auto pace = told_advance("verify", ports.tell, runner.stop());
  auto choice = options.backup;
  choice.prefers_latest = options.plan_file.empty();  // a plan is for one snapshot
  const BackupFile backup(choice, runner, pace);
  archived_control_plane(backup);
  auto source = backup.source(pace);
  const auto snapshot = examine_for_restore(source, backup.name(), *source.archived);
  runner.lock_node();
  auto plan = plan_new_machine(options, backup, pace, ports);
  backup.warn_of_gaps(plan.replacement.gaps, ports.tell);
  source.pace = told_advance("restore", ports.tell, runner.stop());
  plan.etcd.source = &source;
  if (runner.dry_run()) {
    runner.run(std::vector{preflight_step(plan, runner)});
    runner.ports().report.results = {dry_run_result(plan, snapshot)};
    return show_result();
  }
  tell_plan(plan, ports);
  run_on_new_machine(plan, runner, show_result);
}

}  // namespace kcluster
