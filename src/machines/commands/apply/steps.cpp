#include "machines/commands/apply/steps.h"

#include <algorithm>
#include <functional>
#include <map>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/bootstrap_token.h"
#include "kube/client.h"
#include "machines/addons/prune.h"
#include "machines/addons/run.h"
#include "machines/commands/apply/machine_records.h"
#include "machines/commands/apply/old_nodes.h"
#include "machines/commands/apply/send_file_sets.h"
#include "machines/commands/apply/survey.h"
#include "machines/commands/remote_backup.h"
#include "machines/commands/timer_backup.h"
#include "machines/transport/protocol.h"
#include "phases/init/upload_certs.h"
#include "phases/network/bridge.h"
#include "phases/network/pod_network.h"
#include "phases/restore/webhooks.h"
#include "plan/cluster.h"
#include "plan/machines/differences.h"
#include "plan/machines/documents.h"
#include "plan/machines/old_nodes.h"
#include "plan/machines/setup.h"
#include "plan/machines/upgrade.h"
#include "status/leftovers.h"

namespace kcluster {
namespace {

using Do = MachineAction::Kind;
using Words = std::vector<std::string>;

std::string cached(const char* name) { return Path(kAgentCache) / name; }

class ApplySteps {
 public:
  ApplySteps(const FleetPlan& plan, Members& members)
      : plan_(plan),
        members_(members),
        file_(members.file),
        survey_(members.survey),
        fleet_(members.fleet),
        here_(members.here) {}

  void run(const MachineAction& action) {
    note_owed_backup(action);
    if (const auto command = plain_command(action)) return step(action, *command);
    dispatch(action);
  }

 private:
  const SeenMachine& seen(const std::string& name) const { return survey_.machine(name); }
  const Json* inheritance(const std::string& name) const {
    const auto found = survey_.inheritances.find(name);
    return found == survey_.inheritances.end() ? nullptr : &found->second;
  }
  Remote& leader() const { return members_.control_plane(); }
  Client api() const { return Client(leader().api(), {&here_.clock, std::chrono::minutes(1)}); }

  /// A run that ends early then leaves the backup to the next one.
  void note_owed_backup(const MachineAction& action) {
    if ((action.kind == Do::upgrade || action.kind == Do::backup_timer) &&
        action.machine == survey_.leader &&
        std::ranges::count(plan_.actions(), Do::backup, &MachineAction::kind) > 0)
      request_backup(leader());
  }

  /// For the actions that are one command and nothing else.
  std::optional<NodeCommand> plain_command(const MachineAction& action) const {
    switch (action.kind) {
      case Do::init:
        return node_command::init(file_, seen(action.machine).spec, survey_.initial_control_planes);
      case Do::remove_member:
        return node_command::remove_etcd_member(action.member);
      case Do::move:
        return node_command::move_node(seen(action.machine).spec.address);
      case Do::endpoint:
        return node_command::set_endpoint(file_, seen(action.machine).spec);
      case Do::upgrade_etcd:
        return node_command::upgrade_etcd(action.member);
      case Do::upgrade:
        return node_command::upgrade_cluster(file_, action.version);
      case Do::upgrade_node:
        return node_command::upgrade_node(file_, action.version);
      default:
        return std::nullopt;
    }
  }

  void dispatch(const MachineAction& action) {
    const auto& name = action.machine;
    const std::map<Do, std::function<void()>> work{
        {Do::send_program, [&] { send_program(action); }},
        {Do::install, [&] { install(action, packages_to_set_up(file_, seen(name))); }},
        {Do::write_files,
         [&] { send_file_set(action.member, file_, seen(name), fleet_.at(name)); }},
        {Do::load_bundle, [&] { load_bundle(action); }},
        {Do::pull, [&] { pull(action); }},
        {Do::download_kubelet, [&] { download_kubelet(action); }},
        {Do::download_runtime,
         [&] { run_runtime_script(action, action.summary, "--download-only"); }},
        {Do::create_cas, [&] { create_cas(); }},
        {Do::receive_cas, [&] { receive_cas(action); }},
        {Do::replace, [&] { remove_predecessor(action); }},
        {Do::reconfigure, [&] { reconfigure(action); }},
        {Do::follow, [&] { reconfigure(action); }},
        {Do::upgrade_kubelet, [&] { upgrade_kubelet(action); }},
        {Do::upgrade_runtime, [&] { upgrade_runtime(action); }},
        {Do::join, [&] { join_cluster(action); }},
        {Do::pod_network, [&] { apply_network(); }},
        {Do::watch_nodes, [&] { replace_bridge_timer(action); }},
        {Do::share_tunnel, [&] { share_tunnel(); }},
        {Do::start_tunnel, [&] { start_tunnel(action); }},
        {Do::mark, [&] { mark(seen(name).spec); }},
        {Do::backup_timer, [&] { schedule_backups(file_, fleet_.at(name), here_); }},
        {Do::addon, [&] { addon(action); }},
        {Do::prune_addon, [&] { addon(action); }},
        {Do::remove, [&] { remove(action); }},
        {Do::release_workloads, [&] { release_workloads(); }},
        {Do::resume_webhooks, [&] { resume(); }},
        {Do::backup, [&] { take_timer_backup(file_, name, fleet_, members_.runner); }}};
    work.at(action.kind)();
  }

  void step(const MachineAction& action, const NodeCommand& command) {
    fleet_.at(action.machine).step(action.summary, command);
  }

  void send_program(const MachineAction& action) {
    fleet_.at(action.machine).install_kcluster(seen(action.machine).facts->program);
  }

  void install(const MachineAction& action, const Words& packages) {
    send_program(action);  // with the scripts
    auto file = with_version(file_, action.version);
    file.config.kubelet.merge_patch(seen(action.machine).spec.kubelet);  // it may keep its swap
    auto& remote = fleet_.at(action.machine);
    for (const auto& package : packages) {
      remote.step_of_program("install " + package, setup_command(file, package, kAgentCache));
      if (const auto oldest = oldest_containerd(file); oldest && package == "containerd")
        remote.step_of_program("upgrade containerd",
                               RuntimeUpgrade{package, *oldest, ""}.command(kAgentCache));
    }
  }

  void load_bundle(const MachineAction& action) {
    auto& remote = fleet_.at(action.machine);
    const auto bundle = here_.files.open(file_.bundle);
    if (!bundle) throw Error(file_.bundle + " no longer exists");
    remote.upload(*bundle, cached("bundle.tar"));
    step(action, node_command::load_bundle(cached("bundle.tar"), file_));
    remote.remove({cached("bundle.tar")});
  }

  /// For a single step it only saves time: what needs an image pulls it again, and decides whether
  /// it can do without.
  void pull(const MachineAction& action) {
    const auto& machine = seen(action.machine);
    try {
      step(action, node_command::pull_images(action.images, file_, machine.spec));
    } catch (const Unreachable&) {
      throw;
    } catch (const Interrupted&) {
      throw;
    } catch (Error& error) {
      if (!plan_.needs_all_images) return fleet_.warn(action.machine, error.what());
      error.remedy += (error.remedy.empty() ? "" : "; ") +
                      std::string("intermediateVersions in the file chooses other patch releases");
      throw;
    }
  }

  void download_kubelet(const MachineAction& action) {
    send_program(action);  // with the scripts
    auto words = setup_command(with_version(file_, action.version), "kubelet", kAgentCache);
    words.emplace_back("--download-only");
    fleet_.at(action.machine).step_of_program(action.summary, words);
  }

  void run_runtime_script(const MachineAction& action, const std::string& summary,
                          const std::string& flag = {}) {
    send_program(action);  // with the scripts
    auto words = action.runtime.value().command(kAgentCache);
    if (!flag.empty()) words.push_back(flag);
    fleet_.at(action.machine).step_of_program(summary, words);
  }

  /// The script itself goes back if the runtime does not start. Only the kubelet can tell whether
  /// it also works.
  void upgrade_runtime(const MachineAction& action) {
    const auto& upgrade = action.runtime;
    if (!upgrade) return;
    run_runtime_script(action, "upgrade " + upgrade->words());
    try {
      Maintenance(plan_, members_)
          .await_node(action.machine, [&](const Json& node) -> std::optional<std::string> {
            if (upgrade->runs_on(node)) return std::nullopt;
            return "its kubelet does not report the new " + upgrade->runtime + " yet";
          });
    } catch (const Interrupted&) {
      throw;
    } catch (Error& error) {
      run_runtime_script(action, "go back to the previous " + upgrade->runtime, "--revert");
      error.remedy = "the previous " + upgrade->runtime +
                     " runs again; to see why the new one failed: journalctl -u kubelet";
      throw;
    }
  }

  void create_cas() {
    for (const auto* phase :
         {"certs ca", "certs front-proxy-ca", "certs etcd-ca", "certs sa", "encryption"})
      leader().run(node_command::init_phase(phase, file_, seen(survey_.leader).spec));
  }

  void receive_cas(const MachineAction& action) {
    const auto files = plan_upload_certs(file_.config).files;
    const auto key = make_certificate_key();
    fleet_.at(action.machine).import_cas(files, key, leader().export_cas(files, key));
  }

  /// Its pods went with the machine, also those without a controller.
  void remove_predecessor(const MachineAction& action) {
    if (const auto* old = inheritance(action.member)) {
      auto client = api();
      save_inheritance(action.member, *old, client);
    }
    auto drain = plan_.drain_of(action.member);
    drain.unmanaged = DrainPlan::Unmanaged::evicted;
    drain.workload_limit = {};
    step(action, node_command::remove_node(drain));
  }

  void reconfigure(const MachineAction& action) {
    const auto files =
        send_files_for_reconfigure(file_, seen(action.machine), fleet_.at(action.machine));
    step(action, action.kind == Do::reconfigure ? node_command::apply_settings(file_, files)
                                                : node_command::follow_settings(files));
  }

  void addon(const MachineAction& action) {
    const auto& plan = survey_.addon_plan;
    const auto& step = *std::ranges::find(plan.changes, action.summary, &AddonChange::summary);
    const bool listed = std::ranges::count(file_.setup.addons, step.name, &AddonSpec::name) > 0;
    for (const auto& warning : action.kind == Do::addon
                                   ? apply_addon(step, file_, survey_, leader(), here_)
                                   : prune_addon(step, listed, plan, leader(), here_.clock))
      fleet_.warn(survey_.leader, warning);
  }

  void replace_bridge_timer(const MachineAction& action) {
    auto client = api();
    let_nodes_watch_nodes(client);
    step(action, node_command::install_pod_network());
  }

  void share_tunnel() {
    auto client = api();
    share_vxlan_port(file_.pod_network.vxlan_port, client);
  }

  /// The service may still run a release that knows no tunnel.
  void start_tunnel(const MachineAction& action) {
    step(action, node_command::install_pod_network());
    fleet_.at(action.machine)
        .step_of_program("restart its service",
                         {"systemctl", "restart", "kcluster-pod-network.service"});
  }

  /// The first run leaves the node drained until the new kubelet is there.
  void upgrade_kubelet(const MachineAction& action) {
    upgrade_runtime(action);
    const auto upgrade = node_command::upgrade_drained_node(file_);
    step(action, upgrade);
    if (seen(action.machine).facts->kubelet == action.version) return;
    install(action, {"kubelet"});
    step(action, upgrade);
  }

  void join_cluster(const MachineAction& action) {
    auto spec = seen(action.machine).spec;
    if (const auto* old = inheritance(spec.name))
      spec = with_inherited_taints(spec, *old, applied_marks_of(seen(spec.name), survey_));
    const bool needs_keys = std::ranges::any_of(survey_.machines, [this](const SeenMachine& each) {
      return each.spec.control_plane && !each.is_member() && each.spec.name != survey_.leader;
    });
    step(action, node_command::join(file_, spec, members_.invitation(needs_keys)));
  }

  void apply_network() {
    auto client = api();
    auto config = file_.config;
    config.init.node.name = survey_.leader;
    Ports quiet = here_;
    quiet.tell = {};
    const auto http = leader().api();
    pod_network(plan_pod_network(config, survey_.network, ""), client, quiet, logs_through(*http));
    client.create_or_update(network_receipt(survey_.network));
  }

  void mark(const MachineSpec& spec) {
    auto client = api();
    const auto* old = inheritance(spec.name);
    const auto applied = applied_marks_of(seen(spec.name), survey_);
    Json marked;
    client.change("/api/v1/nodes/" + spec.name, [&](Json& node) {
      marked = node = marked_node(old ? with_inheritance(node, *old) : node, spec, applied);
    });
    const std::lock_guard held(members_.recording);
    record_machine(spec, marked, client);
    if (old) forget_inheritance(spec.name, client);
  }

  void release_workloads() {
    auto client = api();
    for (const auto* path : {kRehearsalPolicy, kRehearsalBinding}) client.remove(path);
  }

  void resume() {
    auto client = api();
    resume_webhooks(client, here_.clock,
                    [this](const Event& event) { fleet_.warn(survey_.leader, event.text); });
  }

  /// An address is no identity, so the machine there is reset only if it is that very node.
  void remove(const MachineAction& action) {
    MachineSpec spec{action.machine, last_known_address(survey_, action.machine), false, file_.ssh};
    spec.ssh.host = spec.address;
    spec.ssh.needs_known_key = !survey_.records.contains(spec.name);  // its kubelet chose it
    const MachineAction removal{action.kind, survey_.leader, "remove " + spec.name, "", spec.name};
    if (std::ranges::count(file_.machines, spec.address, &MachineSpec::address) > 0)
      return remove_predecessor(removal);
    const auto facts = attempt([&] { return fleet_.at(spec).facts(); });
    step(removal, node_command::remove_node(plan_.drain_of(spec.name)));
    if (facts && facts->node == spec.name && facts->cas == seen(survey_.leader).facts->cas)
      return void(fleet_.at(spec).step("reset", node_command::reset(false)));
    fleet_.warn(spec.name, "not reset; run `kcluster reset` there: " +
                               (facts ? spec.address + " is not this node" : facts.why));
  }

  const FleetPlan& plan_;
  Members& members_;
  const MachinesFile& file_;
  const Survey& survey_;
  Fleet& fleet_;
  Ports& here_;
};

}  // namespace

void run_apply_step(const MachineAction& action, const FleetPlan& plan, Members& members) {
  ApplySteps(plan, members).run(action);
}

}  // namespace kcluster
