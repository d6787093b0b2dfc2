#include "plan/machines/plan.h"

#include <algorithm>

#include "base/text.h"
#include "plan/machines/differences.h"
#include "plan/machines/few_names.h"
#include "plan/machines/file_sets.h"
#include "plan/machines/maintenance.h"
#include "plan/machines/old_nodes.h"
#include "plan/machines/together.h"
#include "plan/machines/upgrade.h"
#include "plan/machines/upgrade_stages.h"
#include "plan/reset/member_match.h"

namespace kcluster {
namespace {

using Do = MachineAction::Kind;
using Lane = FleetLane;

std::string set_up_summary(const std::vector<std::string>& packages,
                           const std::vector<std::string>& missing) {
  std::vector<std::string> parts;
  if (packages != missing) parts.push_back("set up " + packages.front());
  if (!missing.empty()) parts.push_back("install " + join(missing, ", "));
  return join(parts, "; ");
}

std::string files_summary(const FileSetPreview& preview) {
  constexpr std::size_t kNamed = 3;
  auto paths = preview.paths;
  std::erase_if(paths, [&](const auto& path) {
    return std::ranges::count(preview.removed, path) > 0 || preview.notes.contains(path);
  });
  std::vector<std::string> parts;
  if (!paths.empty())
    parts.push_back("update " + (paths.size() > kNamed ? std::to_string(paths.size()) + " files"
                                                       : join(paths, ", ")));
  for (const auto& [path, note] : preview.notes)
    parts.push_back("update " + path + " (" + note + ")");
  if (!preview.removed.empty()) parts.push_back("remove " + join(preview.removed, ", "));
  return parts.empty() ? "update its files" : join(parts, "; ");
}

std::string program_summary(const MachineFacts& facts) {
  auto summary = "install kcluster as " + facts.program;
  if (!facts.newer_kcluster.empty())
    summary += ", although the machine has " + facts.newer_kcluster;
  if (!facts.packaged_program.empty())
    summary += "; " + facts.packaged_program + " belongs to its package, and stays";
  return summary;
}

void add_file_set(const SeenMachine& machine, const std::string& set, Lane& lane) {
  const auto due = machine.due_file_sets.find(set);
  if (due == machine.due_file_sets.end()) return;
  lane.push_back({Do::write_files, machine.spec.name,
                  set == kFilesSet ? files_summary(due->second) : "configure the " + set,
                  join(due->second.restarts, ", "), set});
}

class Planner {
 public:
  Planner(const MachinesFile& file, const Survey& survey, const ApplyChoices& choices)
      : file_(file),
        survey_(survey),
        choices_(choices),
        version_(file.version()),
        upgrade_(file, survey),
        plan_(plan_with_drains(choices.drain)) {
    for (const auto& machine : survey.machines)
      if (machine.facts) reached_.push_back(machine);
    std::stable_partition(reached_.begin(), reached_.end(),
                          [&](const auto& each) { return each.spec.name == survey.leader; });
  }

  FleetPlan plan() {
    // An upgrade through several minor versions only begins if nothing is missing for any of them.
    side_by_side(&Planner::prepare, {.essential = upgrade_.spans_several_minors()});
    plan_.needs_all_images = upgrade_.spans_several_minors() && !file_.ignores("ImagePull");
    create_cluster();
    if (survey_.has_stale_hold)
      add({{{{Do::release_workloads, survey_.leader,
              "start the workloads that a rehearsal's backup holds"}}}});
    const auto lost = lost_control_planes(file_, survey_);
    remove(lost);
    replace();
    side_by_side(&Planner::repair_balancer);
    rolling(&Planner::move);
    rolling(&Planner::reconfigure);
    rolling(&Planner::endpoint);
    finish_move_to_balancer();
    move_to_tunnel();
    add_upgrade_stages(file_, survey_, upgrade_, choices_.drain.batch, plan_);
    joins();
    side_by_side(&Planner::complete);
    addons();
    auto unlisted = unlisted_nodes(file_, survey_);
    std::erase_if(unlisted, [&](const auto& name) { return std::ranges::count(lost, name) > 0; });
    remove(unlisted);
    close();
    plan_.awaits_nodes = true;
    plan_.question = "Apply this plan?";
    return plan_;
  }

  FleetPlan preparation() {
    std::erase_if(reached_, [](const SeenMachine& each) { return each.is_member(); });
    side_by_side(&Planner::prepare);
    return plan_;
  }

 private:
  using Rule = Lane (Planner::*)(const SeenMachine&) const;

  void add(FleetStage stage) { plan_.add(std::move(stage)); }

  void side_by_side(Rule rule, FleetStage stage = {}) {
    for (const auto& machine : reached_) stage.lanes.push_back((this->*rule)(machine));
    add(stage);
  }

  /// Members only: control planes one by one, then workers in batches.
  void rolling(Rule rule) {
    FleetStage stage{.disruptive = true};
    for (const auto& machine : reached_)
      if (machine.is_member()) stage.lanes.push_back((this->*rule)(machine));
    plan_.add_rolling(std::move(stage), survey_, choices_.drain.batch);
  }

  Lane prepare(const SeenMachine& machine) const {
    const auto& name = machine.spec.name;
    Lane lane;
    if (!machine.facts->same_program)
      lane.push_back({Do::send_program, name, program_summary(*machine.facts)});
    add_file_set(machine, kProxySet, lane);
    if (const auto packages = packages_to_set_up(file_, machine); !packages.empty())
      lane.push_back(
          {Do::install, name, set_up_summary(packages, missing_packages(file_, machine))});
    add_file_set(machine, kRegistriesSet, lane);
    if (!machine.is_member()) add_file_set(machine, kFilesSet, lane);
    if (!file_.bundle.empty() &&
        (!machine.is_member() || upgrade_.path().back().kubelets.contains(name)))
      lane.push_back({Do::load_bundle, name, "load the bundle's images"});
    if (file_.install_packages) add_downloads(machine, lane);
    const bool several = machine.is_member() && upgrade_.spans_several_minors();
    const auto versions = (several ? upgrade_.path()[1].version.text() + " to " : "") + version_;
    if (auto images = upgrade_.images_to_pull(machine); !images.empty())
      lane.push_back({.kind = Do::pull,
                      .machine = name,
                      .summary = "pull the images of " + versions,
                      .images = std::move(images)});
    return lane;
  }

  void add_downloads(const SeenMachine& machine, Lane& lane) const {
    for (const auto& version : upgrade_.kubelets_to_install(machine))
      lane.push_back({.kind = Do::download_kubelet,
                      .machine = machine.spec.name,
                      .summary = "download the kubelet " + version,
                      .version = version});
    for (const auto& upgrade : upgrade_.runtime_upgrades(machine))
      lane.push_back({.kind = Do::download_runtime,
                      .machine = machine.spec.name,
                      .summary = "download the upgrade of " + upgrade.words(),
                      .runtime = upgrade});
  }

  /// The CAs share a lane, so that no control plane starts before all are prepared: an API server
  /// that waits long for etcd's quorum exits, and sits out a back-off.
  void create_cluster() {
    Lane cas;
    FleetStage start;
    if (!survey_.exists)
      start.lanes.push_back({{Do::init, survey_.leader, "create the cluster, " + version_}});
    for (const auto& machine : reached_) {
      if (!starts_with_the_first(survey_, machine)) continue;
      cas.push_back({Do::receive_cas, machine.spec.name, "receive the CAs"});
      start.lanes.push_back({{Do::init, machine.spec.name, "start the control plane"}});
    }
    if (!cas.empty() && !survey_.exists)
      cas.insert(cas.begin(), {Do::create_cas, survey_.leader, "create the CAs"});
    add({{cas}});
    add(start);
    Lane removals;
    for (const auto& name : abandoned_members(file_, survey_))
      removals.push_back(
          {Do::remove_member, survey_.leader, "remove the etcd member " + name, "", name});
    add({{removals}});
  }

  Lane move(const SeenMachine& machine) const {
    if (!needs_move(file_, survey_, machine)) return {};
    return {{Do::move, machine.spec.name, "move the node to " + machine.spec.address,
             machine.spec.control_plane ? "etcd, control plane, kubelet" : "kubelet"}};
  }

  Lane reconfigure(const SeenMachine& machine) const {
    const auto& name = machine.spec.name;
    std::vector<std::string> parts, restarts;
    if (const auto due = survey_.reconfigured.find(name); due != survey_.reconfigured.end()) {
      parts.emplace_back("apply the changed settings");
      restarts = due->second;
    }
    if (const auto due = machine.due_file_sets.find(kFilesSet);
        due != machine.due_file_sets.end()) {
      parts.push_back(files_summary(due->second));
      for (const auto& each : due->second.restarts)
        if (std::ranges::count(restarts, each) == 0) restarts.push_back(each);
    }
    if (parts.empty()) return {};
    const bool leads = name == survey_.leader;
    return {{.kind = leads ? Do::reconfigure : Do::follow,
             .machine = name,
             .summary = (machine.settings_need_drain ? "drain, " : "") + join(parts, "; "),
             .restarts = join(restarts, ", "),
             .drains = machine.settings_need_drain,
             .failure_hint = leads ? "" : "to roll back: apply the previous file"}};
  }

  Lane endpoint(const SeenMachine& machine) const {
    const auto wanted = file_.endpoint();
    if (wanted.empty() ||
        (machine.facts->server == "https://" + wanted && !survey_.endpoint.empty()))
      return {};
    return {{Do::endpoint, machine.spec.name, "use the endpoint " + wanted,
             machine.spec.control_plane ? "kube-proxy" : "kubelet"}};
  }

  /// A node learns of new control planes from the old ones, unless it was away while all were
  /// replaced.
  Lane repair_balancer(const SeenMachine& machine) const {
    const auto servers = running_api_servers(file_, survey_);
    const auto& known = machine.facts->balanced_servers;
    if (!machine.is_member() || known.empty() || servers.empty() ||
        std::ranges::find_first_of(known, servers) != known.end())
      return {};
    return {command_action(machine.spec.name, "point the API balancer at the control planes",
                           node_command::install_api_balancer(servers))};
  }

  /// kube-proxy can only follow once every node has its balancer.
  void finish_move_to_balancer() {
    if (survey_.proxy_skips_balancer)
      add({.lanes = {{{Do::endpoint, survey_.leader, "point kube-proxy at the API balancer",
                       "kube-proxy"}}},
           .essential = true});
  }

  void move_to_tunnel() {
    const auto port = file_.pod_network.vxlan_port;
    if (!survey_.exists || port == 0) return;
    if (survey_.vxlan_port != port)
      add({.lanes = {{{Do::share_tunnel, survey_.leader,
                       "change the pod network to " + builtin_network_name(port)}}},
           .essential = true});
    FleetStage stage{.essential = true};
    for (const auto& machine : reached_)
      if (machine.is_member() && survey_.without_tunnel.contains(machine.spec.name))
        stage.lanes.push_back({{Do::start_tunnel, machine.spec.name,
                                "set up the pod network's tunnel", "kcluster-pod-network"}});
    add(stage);
  }

  /// etcd takes one learner at a time, so the control planes share a lane.
  void joins() {
    FleetStage stage{{Lane()}};
    for (const auto& machine : reached_) {
      if (machine.is_member() || machine.spec.name == survey_.leader) continue;
      if (machine.spec.control_plane)
        stage.lanes.front().push_back({Do::join, machine.spec.name, "join as a control plane"});
      else
        stage.lanes.push_back({{Do::join, machine.spec.name, "join as a worker"}});
    }
    add(stage);
  }

  /// "": its Node has what the file asks for.
  std::string mark_summary(const SeenMachine& machine) const {
    const auto& name = machine.spec.name;
    const auto old = survey_.inheritances.find(name);
    const bool inherits = old != survey_.inheritances.end();
    auto node = machine.is_member() ? survey_.nodes.at(name) : Json::object();
    if (inherits) node = with_inheritance(node, old->second);
    const auto marked = marked_node(node, machine.spec, applied_marks_of(machine, survey_));
    if (!inherits && marked == node) return {};
    std::string summary = "set labels and taints";
    if (inherits)
      summary += ", also those of its old node: " + few_names(inherited_marks(old->second));
    if (const auto removed = removed_marks(node, marked); !removed.empty())
      summary += "; remove " + join(removed, ", ");
    return summary;
  }

  Lane complete(const SeenMachine& machine) const {
    const auto& spec = machine.spec;
    Lane lane;
    if (spec.name == survey_.leader && survey_.network_due)
      lane.push_back(
          {Do::pod_network, spec.name, "apply " + join(file_.pod_network.names(), ", ")});
    if (machine.is_member() && machine.facts->bridge_timer)
      lane.push_back({Do::watch_nodes, spec.name, "replace the bridge network's timer"});
    if (const auto summary = mark_summary(machine); !summary.empty())
      lane.push_back({Do::mark, spec.name, summary});
    if (machine.backup_due)
      lane.push_back({Do::backup_timer, spec.name,
                      "schedule backups: " + file_.backup->schedule +
                          (machine.backup_changes.empty() ? "" : "; " + machine.backup_changes)});
    return lane;
  }

  /// Their pods may need any node, and its labels.
  void addons() {
    if (!survey_.addons) return;
    const auto& planned = survey_.addon_plan;
    Lane lane;
    for (const auto& change : planned.changes)
      lane.push_back({change.kind == AddonChange::Kind::apply ? Do::addon : Do::prune_addon,
                      survey_.leader, change.summary, "", change.name});
    add({.lanes = {lane}, .after_all = true});
    plan_.unlisted_addons = planned.unlisted;
  }

  /// The backup comes last, so that it has all that the run did.
  void close() {
    Lane lane;
    if (!survey_.suspended_webhooks.empty())
      lane.push_back({Do::resume_webhooks, survey_.leader,
                      "resume the webhooks of " + few_names(survey_.suspended_webhooks)});
    const auto upgrades = [](const MachineAction& each) {
      return each.kind == Do::upgrade || each.kind == Do::upgrade_node;
    };
    const auto& leader = survey_.machine(survey_.leader);
    if (file_.backup && (leader.backup_untested || leader.facts->owes_backup ||
                         std::ranges::any_of(plan_.actions(), upgrades)))
      lane.push_back({Do::backup, survey_.leader, "take a backup"});
    add({.lanes = {lane}, .after_all = true, .closing = true});
  }

  /// As `kcluster node remove` will find it.
  std::string with_etcd_member(const std::string& node) const {
    std::vector<Json> nodes;
    for (const auto& each : survey_.nodes) nodes.push_back(each.second);
    const auto* member = MemberMatch(node, nodes).find(survey_.listed_members);
    if (member == nullptr) return {};
    return " and its etcd member " +
           (member->name.empty() ? member->peer_urls.front() : member->name);
  }

  std::string removal_summary(const std::string& node) const {
    const auto summary = "drain, remove the node" + with_etcd_member(node);
    const auto heir =
        std::ranges::find(file_.machines, last_known_address(survey_, node), &MachineSpec::address);
    return heir == file_.machines.end()
               ? summary + ", reset"
               : summary + "; no reset, because " + heir->name + " has its address now";
  }

  void replace() {
    Lane lane;
    for (const auto& machine : reached_)
      if (const auto& name = machine.spec.name;
          has_predecessor(survey_, machine) && std::ranges::count(choices_.replace, name) > 0)
        lane.push_back({Do::replace, survey_.leader,
                        "remove the old node " + name + with_etcd_member(name), "", name});
    add({{lane}});
  }

  void remove(const std::vector<std::string>& nodes) {
    for (const auto& name : nodes) {
      if (may_remove(choices_, name))
        add({{{{Do::remove, name, removal_summary(name), "pods"}}}, true});
      else
        plan_.unlisted.push_back(name);
    }
  }

  const MachinesFile& file_;
  const Survey& survey_;
  const ApplyChoices& choices_;
  std::string version_;
  FleetUpgrade upgrade_;
  std::vector<SeenMachine> reached_;  ///< the leader first
  FleetPlan plan_;
};

}  // namespace

FleetPlan plan_apply(const MachinesFile& file, const Survey& survey, const ApplyChoices& choices) {
  return Planner(file, survey, choices).plan();
}

FleetPlan plan_preparation(const MachinesFile& file, const Survey& survey) {
  return Planner(file, survey, {}).preparation();
}

}  // namespace kcluster
