#include "phases/reconfigure/settings.h"

#include <fmt/format.h>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/attempt.h"
#include "base/json_in.h"
#include "config/join.h"
#include "cri/exec.h"
#include "host/memory_files.h"
#include "kube/client.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/paths.h"
#include "node/api.h"
#include "node/cluster_changes.h"
#include "node/cluster_objects.h"
#include "node/hardening_files.h"
#include "node/read_configuration.h"
#include "node/static_pods.h"
#include "observe/membership.h"
#include "observe/surroundings.h"
#include "phases/reconfigure/cluster.h"
#include "phases/reconfigure/configure.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/drain.h"
#include "phases/reconfigure/file_readers.h"
#include "phases/reconfigure/followers.h"
#include "phases/reconfigure/journal.h"
#include "phases/reconfigure/managed_files.h"
#include "phases/reconfigure/observe/settings.h"
#include "phases/reconfigure/plan/change.h"
#include "phases/reconfigure/report/reconfigure.h"
#include "phases/reconfigure/running_settings.h"
#include "phases/reconfigure/transaction.h"
#include "phases/reconfigure/unapplied.h"
#include "plan/pods/static_pod.h"
#include "plan/preflight.h"
#include "ports/ports.h"
#include "report/manual_changes.h"
#include "workloads/kubelet_settings.h"
#include "workloads/replicas.h"

namespace kcluster {
namespace {

/// This node and its cluster's settings.
struct View {
  explicit View(const Ports& ports)
      : member(observe_membership(ports.files)),
        api(own_client(ports)),
        stored(observe_settings(api, member)),
        in_effect(stored),
        around(observe_surroundings(config(stored), ports.files, ports.system, {})) {}

  Config config(const Json& settings) const { return node_config(settings, member); }
  std::string node_path() const { return "/api/v1/nodes/" + member.node.name; }
  Json own_node() const { return api.get(node_path()).value_or(Json()); }
  /// A kubelet may only read its own.
  std::vector<Json> nodes() const {
    return member.control_plane ? cluster_nodes(api) : std::vector<Json>(1, own_node());
  }
  std::size_t control_planes() const {
    return member.control_plane ? count_control_planes(api) : 0;
  }

  JoinConfiguration member;
  Client api;
  Json stored;
  Json in_effect;  ///< on the nodes that are not marked as behind
  Surroundings around;
};

/// Who is behind `wanted`, leaving out the node of that name.
Result behind_result(const View& view, const Json& wanted, const std::string& except = {}) {
  std::vector<Follower> followers;
  for (const auto& node : view.nodes()) {
    const auto name = string_in(node, "/metadata/name");
    const auto running = settings_on(node, view.in_effect, view.api);
    if (name != except && affects_node(running, wanted, role_of(node)))
      followers.push_back({name, role_of(node), setting_changes(running, wanted)});
  }
  return followers_result(followers);
}

/// By node, the settings that change there. Those of the add-ons count as this node's.
Result node_changes(const View& view, const Json& wanted) {
  std::map<std::string, std::vector<SettingChange>> by_node;
  for (const auto& node : view.nodes()) {
    const auto name = string_in(node, "/metadata/name");
    auto running = settings_on(node, view.in_effect, view.api);
    copy_setting(kProxySettings, view.in_effect, running);
    for (const auto& change : setting_changes(running, wanted))
      if (name == view.member.node.name || affects_node(change, role_of(node)))
        by_node[name].push_back(change);
  }
  return node_settings_result(by_node);
}

/// For `kcluster apply`: finds out what the nodes run with, and returns what is to be stored.
Json compare_with_running(const Json& wanted, const SettingsOptions& options, View& view,
                          Ports& ports) {
  const auto running = observe_running_settings(view.stored, view.member, ports);
  const auto in_effect = settings_in_effect(view.stored, running.settings, wanted);
  const bool stays = options.stale == "keep" && setting_changes(in_effect, wanted).empty();
  if (!stays) view.in_effect = in_effect;
  Json stale = Json::array();
  if (stays)
    for (const auto& change : setting_changes(view.stored, wanted))
      stale.push_back(stale_words(change, "the cluster"));
  ports.report.results.push_back({"stale", stale, ""});
  ports.report.results.push_back(node_changes(view, stays ? view.stored : wanted));
  return stays ? view.stored : wanted;
}

void require_control_plane(const View& view) {
  if (!view.member.control_plane)
    throw Error("this node is not a control plane",
                "run the command on a control plane, then here: kcluster reconfigure node",
                Exit::usage);
}

std::vector<std::string> node_addresses(const View& view) {
  std::vector<std::string> addresses;
  for (const auto& node : view.nodes())
    for (const auto& each : list_in(node, "/status/addresses"))
      addresses.push_back(string_in(each, "/address"));
  return addresses;
}

RunComponent in_containers(const std::string& socket, Runner& runner) {
  return [&runner, socket](const std::string& component, const std::vector<std::string>& argv) {
    const auto running = running_pods({component}, *runner.observed().cri(socket));
    if (running.empty()) throw Error("it is not running");
    return exec_in_container(socket, running.at(component).container.id, argv, runner.stop());
  };
}

void refuse_pushed_out_pods(const View& view, const Files& before, const Files& after) {
  const auto config_in = [](const Files& files) {
    return kubelet_settings_in(files.read(kubelet_config_file(files)).value_or(""));
  };
  if (const auto fault = pushed_out_pods(config_in(before), config_in(after), view.own_node(),
                                         pods_on(view.member.node.name, view.api)))
    throw Error(fault->what, fault->remedy, Exit::preflight);
}

/// What brings this node from the settings it runs with to `wanted`.
NodeChange plan_node(const View& view, const Json& wanted, const SettingsOptions& options,
                     Runner& runner) {
  auto& ports = runner.observed();
  auto change = new_change(options, view.control_planes(), runner);
  const auto before = view.config(settings_on(view.own_node(), view.in_effect, view.api));
  const auto after = view.config(wanted);
  const auto unapplied =
      options.stale.empty() && options.etcd_tag.empty() ? Unapplied::applied : Unapplied::left;
  MemoryFiles draft(&ports.files);
  if (!options.files.empty())
    change.files =
        plan_managed_files(read_file_set(options.files, ports.files), read_only(ports), ports.tell);
  write_edits(change.files, draft);
  change.kubelet = configure_kubelet(before, after, view.around, draft, unapplied) ||
                   kubelet_reads_edit(change.files, draft);
  if (change.kubelet) refuse_pushed_out_pods(view, ports.files, draft);
  std::vector<ManualChange> edits;
  if (change.control_plane) {
    lay_hardening(plan_hardening(after, ""), draft);
    configure_control_plane(before, after, view.around, draft, ports.clock.now(), unapplied);
    refuse_removal_of_named_files(change.files, draft);
    check_draft(draft, ports.files, view.config(view.stored).cluster,
                in_containers(change.restarts.cri_socket, runner), ports.tell);
    edits = manual_edits(after, view.around, draft);
  }
  if (unapplied == Unapplied::applied)
    std::ranges::move(unapplied_settings(before, after, view.around, ports.files, draft),
                      std::back_inserter(edits));
  if (change.control_plane || !edits.empty())
    ports.report.results.push_back(manual_changes_result(edits));
  if (!options.etcd_tag.empty()) raise_etcd_patch(options.etcd_tag, draft);
  take_draft(draft, ports.files, change);
  plan_edit(view.node_path(), kBehindPointer, nullptr, view.api, change);
  return change;
}

void plan_cluster(const View& view, const Json& wanted, NodeChange& change, Report& report) {
  change.settings_before = view.stored;
  change.settings_after = wanted;
  plan_stored_settings(view.api, change);
  change.settings_before = view.in_effect;  // where the other nodes start from
  report.results.insert(report.results.begin(),
                        settings_result(setting_changes(view.stored, wanted)));
}

void show_and_apply(const View& view, NodeChange change, SettingsOptions options,
                    const Approve& approve, Runner& runner) {
  if (!options.only_plans) refuse_unsafe_restart({change}, runner.observed());
  if (options.only_plans) options.force = true;  // its obstacles are then warnings
  if (options.stale.empty()) plan_drain(change, options, runner.observed());  // else `apply` drains
  auto& report = runner.observed().report;
  const auto others = behind_result(
      view, change.settings_after.is_null() ? view.stored : change.settings_after, change.node);
  report.results.push_back(change_result(change, view.control_planes()));
  const auto question =
      others.value.empty()
          ? "Apply this?"
          : fmt::format("Apply this here, with {} more to follow?", others.value.size());
  const bool applied = !change.empty() && approve(question);
  if (applied) apply_change({change}, runner);
  report.results.push_back(
      {"applied", applied, applied ? "done; to undo it: kcluster reconfigure rollback\n" : ""});
  report.results.push_back(others);
}

/// Both commands must work while the API is down.
void report_followers(const Ports& ports) {
  const auto behind = attempt([&] {
    ports.http(own_endpoint(ports.files))->get("/livez");  // once, without patience
    const View view(ports);
    auto result = behind_result(view, view.stored);
    if (result.value.empty())
      result.words =
          view.member.control_plane ? "all nodes are up to date\n" : "this node is up to date\n";
    return result;
  });
  ports.report.results.push_back(
      behind
          ? *behind
          : Result{"behind", nullptr, "cannot tell which nodes are behind: " + behind.why + "\n"});
}

}  // namespace

void apply_settings(SettingsOptions options, const Approve& approve, Runner& runner) {
  runner.vouch_for_node();
  auto& ports = runner.observed();
  auto& request = options.request;
  if (!request.file_name.empty()) request.file = read_configuration(request.file_name, ports.files);
  resume_change(options, runner);
  View view(ports);
  require_control_plane(view);
  auto wanted = requested_settings(view.stored, request, view.member, ports.tell);
  if (!options.stale.empty()) wanted = compare_with_running(wanted, options, view, ports);
  refuse_fixed_settings(view.in_effect, wanted, node_addresses(view));
  auto change = plan_node(view, wanted, options, runner);
  plan_cluster(view, wanted, change, ports.report);
  plan_addon_edits(view.config(view.in_effect), view.config(wanted), view.api, change);
  show_and_apply(view, change, options, approve, runner);
}

void follow_settings(const SettingsOptions& options, const Approve& approve, Runner& runner) {
  runner.vouch_for_node();
  resume_change(options, runner);
  const View view(runner.observed());
  show_and_apply(view, plan_node(view, view.stored, options, runner), options, approve, runner);
}

void adopt_settings(const SettingsOptions& options, const Approve& approve, Runner& runner) {
  auto& ports = runner.observed();
  resume_change(options, runner);
  const View view(ports);
  require_control_plane(view);
  require_no_cluster_change(Operation::reconfigure, view.api);
  if (affects_node(settings_on(view.own_node(), view.stored, view.api), view.stored,
                   NodeRole::control_plane))
    throw Error("this node is behind the cluster's settings",
                "first run: kcluster reconfigure node", Exit::usage);
  const auto config = adopted(view.config(view.stored), view.around, ports.files);
  check_settings(settings_of(config), settings_of(config));  // all of it runs already
  auto change = new_change(options, view.control_planes(), runner);
  plan_cluster(view, settings_of(config), change, ports.report);
  ports.report.results.push_back(
      manual_changes_result(manual_edits(config, view.around, ports.files)));
  show_and_apply(view, change, options, approve, runner);
}

void report_change_status(Runner& runner) {
  auto& ports = runner.observed();
  Result last{"last", nullptr, "no change was made on this node\n"};
  if (const auto journal = read_change(ports.files)) {
    const auto& change = journal->change;
    last.value = {{"id", change.id},
                  {"command", change.command},
                  {"state", journal->state()},
                  {"phase", journal->phase}};
    last.words = fmt::format("last change on {}: {}, {}: {}\n", change.node, change.command,
                             change.id, journal->state());
    if (!journal->finished)
      last.words +=
          fmt::format("interrupted in phase {}; run it again, or: kcluster reconfigure rollback\n",
                      journal->phase);
  }
  ports.report.results.push_back(last);
  report_followers(ports);
}

void roll_back_change(const SettingsOptions& options, const Approve& approve, Runner& runner) {
  auto& ports = runner.observed();
  runner.begin_transaction(Operation::reconfigure);
  const auto journal = read_change(ports.files);
  if (!journal || journal->state() == "undone")
    throw Error("there is no change to roll back on this node", "see `kcluster reconfigure status`",
                Exit::usage);
  if (journal->finished && !journal->change.address_before.empty())
    throw Error("the last change moved this node",
                "to move it back: kcluster reconfigure address " + journal->change.address_before,
                Exit::usage);
  if (journal->finished)
    refuse_if_overtaken(journal->change, Client(ports.http(own_endpoint(ports.files))));
  auto back = rollback_of(*journal, ports.files);
  back.change.limit = change_limit(options);
  refuse_unsafe_restart(back, ports);
  if (journal->finished)
    plan_drain(back.change, options, ports);
  else if (back.change.drain)
    back.change.drain = requested_drain(back.change.node, options);
  auto& results = ports.report.results;
  results.push_back(
      settings_result(setting_changes(back.change.settings_before, back.change.settings_after)));
  results.push_back(change_result(back.change, 0));
  const bool applied = approve("Roll back?");
  if (applied) apply_change(back, runner);
  results.push_back({"applied", applied, applied ? "rolled back\n" : ""});
  if (applied) report_followers(ports);
}

}  // namespace kcluster
