#include <fmt/format.h>

#include <algorithm>

#include "archive/unpack.h"
#include "base/attempt.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/replace_address.h"
#include "base/text.h"
#include "config/machines.h"
#include "host/memory_stream.h"
#include "host/temporary_file.h"
#include "kube/client.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/names.h"
#include "kubernetes/nodes.h"
#include "kubernetes/virtual_ip.h"
#include "machines/executor/action_run.h"
#include "machines/executor/heartbeat.h"
#include "machines/records/old_nodes.h"
#include "machines/transport/remote.h"
#include "manifest/static_pod.h"
#include "node/cluster_objects.h"
#include "node/reach.h"
#include "observe/stored_configuration.h"
#include "phases/backup/observe/node_record.h"
#include "phases/recovery/plan/fleet.h"
#include "phases/reset/remove_node.h"
#include "phases/restore/agent_calls.h"
#include "plan/machines/differences.h"
#include "plan/machines/documents.h"
#include "plan/machines/old_nodes.h"
#include "plan/reset/own_files.h"
#include "plan/restore/plan.h"
#include "workflow/transact.h"

namespace kcluster {
namespace {

/// The garbage collector would take a minute, and CoreDNS may be among them. This only saves time,
/// so a webhook whose own pods were lost must neither stop the restore nor hold it up.
void delete_managed_pods(const std::string& node, Members& members) {
  auto pods = members.api().list("/api/v1/pods?fieldSelector=spec.nodeName%3D" + node);
  std::ranges::partition(pods, [](const Json& pod) {  // most webhooks spare these
    return string_in(pod, "/metadata/namespace") == names::kube_system;
  });
  const auto deleted = attempt([&] {
    Client without_retries(members.control_plane().api());
    for (const auto& pod : pods)
      if (!list_in(pod, "/metadata/ownerReferences").empty())
        without_retries.remove(fmt::format("/api/v1/namespaces/{}/pods/{}?gracePeriodSeconds=0",
                                           string_in(pod, "/metadata/namespace"),
                                           string_in(pod, "/metadata/name")));
  });
  if (!deleted)
    members.fleet.warn(members.survey.leader,
                       "the old pods of " + node + " are left to Kubernetes: " + deleted.why);
}

/// A node that joined after the backup registers again, without its role.
void await_registration(const std::string& name, Members& members) {
  Json node;
  members.here.clock.await(
      "its kubelet to register", std::chrono::minutes(2), [&]() -> std::optional<std::string> {
        node = members.api().get("/api/v1/nodes/" + name).value_or(Json());
        return node.is_null() ? std::optional<std::string>("the cluster has no such node")
                              : std::nullopt;
      });
  const auto& spec = members.survey.machine(name).spec;
  if (spec.control_plane && !is_control_plane_node(node))
    members.fleet.at(name).step("mark the control plane",
                                node_command::init_phase("mark-control-plane", members.file, spec));
}

void check_pod_addresses(const ClusterRecovery& recovery, Members& members) {
  const auto survives = [&](const SeenMachine& each) {
    return each.is_member() && !recovery.restores(each.spec.name);
  };
  if (std::ranges::none_of(members.survey.machines, survives)) return;
  const auto checked =
      attempt([&] { members.control_plane().call(agent::recreate_misaddressed_pods); });
  if (!checked)
    members.fleet.warn(members.survey.leader,
                       "cannot compare the pods' addresses with the backup: " + checked.why +
                           "; `kcluster doctor` finds pods that share one");
}

/// What a machine has already stays as it is.
void copy_cluster_files(const ClusterRecovery& recovery, Members& members) {
  auto joining = members.survey.control_planes();
  std::erase_if(joining, [&](const std::string& name) { return recovery.restores(name); });
  Members::Names paths;
  for (const auto& file : files_to_copy(stored_configuration(members.api())))
    paths.push_back(file.path);
  if (joining.empty() || paths.empty()) return;
  auto& leader = members.control_plane();
  const auto packed = leader.spool() / "files.tar";
  Members::Names pack{
      "tar",  "--create", "--dereference", "--hard-dereference", "--ignore-failed-read", "--file",
      packed, "--"};
  pack.insert(pack.end(), paths.begin(), paths.end());
  require_success(leader.run_program(pack));
  TemporaryFile archive(temporary_directory(members.here));
  leader.download(packed, [&](std::string_view piece) { archive.append(piece); });
  require_only_paths(archive, "the archive from " + members.survey.leader, paths);
  for (const auto& name : joining) {
    auto& remote = members.fleet.at(name);
    const auto path = remote.spool() / "files.tar";
    remote.upload(archive, path);
    require_success(remote.run_program(
        {"tar", "--extract", "--skip-old-files", "--directory=/", "--file", path}));
    members.fleet.notify(name, "it has received the files that the control plane's flags name");
  }
}

std::string with_endpoint_line(std::string text, const ResolveEndpoint& wanted) {
  const auto& [name, address, lost_address] = wanted.entry;
  const auto hosts = parse_hosts(text);
  const auto present = hosts.find(name);
  if (present == hosts.end())
    return wanted.is_member ? text : fmt::format("{}\n{} {}\n", trim(text), address, name);
  if (present->second != lost_address) return text;
  auto lines = split(text, '\n');
  for (auto& line : lines)
    if (parse_hosts(line).contains(name)) line = replace_address(line, lost_address, address);
  return join(lines, "\n");
}

bool has_started(const ClusterRecovery& recovery, Remote& remote) {
  const auto facts = remote.facts();
  const bool has_it = facts.restore == recovery.spec.id;  // an undo forgets it at its end
  return recovery.is_undoing() ? !has_it : has_it && facts.restore_finished;
}

}  // namespace

void ReceiveData::run(ActionRun& run) const {
  auto& remote = run.remote();
  const auto& facts = run.members.facts(run.action.machine);
  if (!facts.same_program) remote.install_kcluster(facts.program);
  remote.make_directory(paths::etcd_restore);
  remote.upload(*backup, kSentBackup);
  if (recovery.onto_new_machine) return;
  if (!facts.restore.empty() && !facts.restore_finished)  // the data that it set aside stay
    remote.remove({Path(paths::etcd_restore) / "restore.json"});
  const auto trial = node_command::try_restore(recovery, kSentBackup, another_cluster);
  transact([&] { remote.run(trial); }, [&] { remote.remove({kSentBackup}); });
}

NotYet ReceiveData::missing(ActionRun& run) const {
  return unless(run.remote().has(kSentBackup), "it does not have the backup");
}

void RunRestoreStep::run(ActionRun& run) const {
  const bool is_alone = step == Step::new_machine && recovery.machines.size() == 1;
  if (step != Step::stop && !is_alone && has_started(recovery, run.remote())) return;
  if (step != Step::start && !is_alone)
    run.remote().upload(MemoryBytes(to_json(recovery.spec).dump()), kSentRestoreFile);
  run.step(command);
}

NotYet RunRestoreStep::missing(ActionRun& run) const {
  auto& remote = run.remote();
  if (step == Step::stop)
    return unless(!remote.has(manifest_path("etcd")), "its kubelet still runs etcd");
  if ((step == Step::start || recovery.machines.size() > 1) && !has_started(recovery, remote))
    return "its restore has not finished";
  return unless(remote.api()->get("/livez").ok(), "its API server does not work");
}

NotYet BuildData::missing(ActionRun& run) const {
  if (is_undoing)
    return unless(!run.remote().call(agent::has_data_set_aside),
                  "etcd's previous data is still set aside");
  return unless(
      static_cast<bool>(attempt([&] { return run.remote().call(agent::restored_objects); })),
      "it has not built the data");
}

NotYet ShareVirtualIp::missing(ActionRun& run) const {
  return unless(run.remote().has(Path(paths::systemd_units) / virtual_ip_units::sync_timer),
                "it does not have the virtual IP's timer");
}

void RemoveLostNodes::run(ActionRun& run) const {
  auto& members = run.members;
  auto api = members.api();
  for (const auto& node : cluster_nodes(api)) {
    const auto name = string_in(node, "/metadata/name");
    if (!is_lost_node(name, node, recovery, members.survey, prune)) continue;
    if (std::ranges::count(members.file.machines, name, &MachineSpec::name) > 0)
      save_inheritance(name, inheritance_of(node), api);
    delete_node(name, api);
    delete_managed_pods(name, members);
    members.fleet.notify(members.survey.leader, "removed the old node " + name);
  }
}

NotYet RemoveLostNodes::missing(ActionRun& run) const {
  for (const auto& node : cluster_nodes(run.members.api()))
    if (const auto name = string_in(node, "/metadata/name");
        is_lost_node(name, node, recovery, run.survey, prune))
      return "the cluster still has the node " + name;
  return std::nullopt;
}

void ResolveEndpoint::run(ActionRun& run) const {
  const auto text = run.remote().read(kHostsFile);
  if (const auto edited = with_endpoint_line(text, *this); edited != text)
    require_success(run.remote().run_program({"cp", "--", "input", kHostsFile}, edited));
}

NotYet ResolveEndpoint::missing(ActionRun& run) const {
  const auto text = run.remote().read(kHostsFile);
  return unless(with_endpoint_line(text, *this) == text, "its /etc/hosts lacks the endpoint");
}

void ReconnectNode::run(ActionRun& run) const {
  run.before["start"] = run.remote().call(agent::kubelet_start).value_or(0);
  note_kubelet_start(run);
  auto& members = run.members;
  const auto& name = run.action.machine;
  auto& remote = members.fleet.at(name);
  const auto server = recovery.onto_new_machine ? members.control_plane().facts().server : "";
  const auto& facts = members.facts(name);
  const bool has_users_balancer = facts.server == server && facts.balanced_servers.empty();
  if (server == api_balancer::url && !has_users_balancer) {
    std::vector<std::string> restored;
    for (const auto& each : recovery.machines)
      restored.push_back(api_server_of(members.file, members.survey.machine(each).spec));
    remote.step("point the API balancer at the control planes",
                node_command::install_api_balancer(restored));
  }
  if (!server.empty() && facts.server != server)
    remote.step("follow the cluster",
                node_command::follow_cluster(std::string(url_endpoint(server))));
  else
    remote.step_of_program("restart the kubelet", {"systemctl", "restart", "kubelet"});
  await_registration(name, members);
}

NotYet ReconnectNode::missing(ActionRun& run) const {
  if (run.remote().call(agent::kubelet_start).value_or(0) == run.before.at("start"))
    return "its kubelet has not restarted";
  return silent_kubelet(run);
}

void CompleteRestore::run(ActionRun& run) const {
  auto& members = run.members;
  if (recovery.rehearsal == Rehearsal::none)
    for (const auto& name : recovery.machines) await_registration(name, members);
  if (recovery.is_undoing()) return;
  if (recovery.rehearsal == Rehearsal::none) check_pod_addresses(recovery, members);
  copy_cluster_files(recovery, members);
}

NotYet CompleteRestore::missing(ActionRun& run) const {
  for (const auto& name : recovery.machines)
    if (recovery.rehearsal == Rehearsal::none && !is_control_plane_node(run.maintenance.node(name)))
      return "the cluster does not have " + name + " as a control plane";
  return std::nullopt;
}

}  // namespace kcluster
