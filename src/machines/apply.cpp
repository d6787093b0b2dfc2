#include "machines/apply.h"

#include <fmt/format.h>
#include <algorithm>
#include <atomic>
#include <functional>
#include <map>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/bootstrap_token.h"
#include "kube/client.h"
#include "kube/readiness.h"
#include "machines/addons/prune.h"
#include "machines/addons/run.h"
#include "machines/login.h"
#include "machines/old_nodes.h"
#include "machines/protocol.h"
#include "machines/queues.h"
#include "machines/remote_backup.h"
#include "machines/send_file_sets.h"
#include "machines/survey.h"
#include "machines/timer_backup.h"
#include "phases/init/upload_certs.h"
#include "phases/network/bridge.h"
#include "phases/network/pod_network.h"
#include "phases/restore/webhooks.h"
#include "plan/cluster.h"
#include "plan/machines/differences.h"
#include "plan/machines/documents.h"
#include "plan/machines/old_nodes.h"
#include "plan/machines/setup.h"

namespace kcluster {
namespace {

using Do = MachineAction::Kind;
using Words = std::vector<std::string>;
using Reason = std::optional<std::string>;
constexpr Millis kHealthy = std::chrono::minutes(5);

std::string cached(const char* name) { return Path(kAgentCache) / name; }

/// Also on a machine that has no kcluster installed, or another one.
void reset_machine(Remote& remote, const MachineFacts& facts, const ResetChoices& choices = {}) {
  Words words{own_program(facts), "--progress=json", "reset", "--force", "--allow-quorum-loss"};
  if (choices.clean_network) words.emplace_back("--clean-network");
  remote.step("reset", words);
}

class Applier {
 public:
  Applier(const MachinesFile& file, const Survey& survey, const ApplyPlan& plan, Fleet& fleet,
          Ports& here, const std::function<void()>& take_backup)
      : file_(file),
        survey_(survey),
        plan_(plan),
        fleet_(fleet),
        here_(here),
        take_backup_(take_backup) {}

  bool run() {
    for (const auto& stage : plan_.stages)
      if (!stage.closing) start(stage);
    if (plan_.awaits_nodes) await_newcomers();
    queues_.await_all();
    if (!invitation_.is_null()) withdraw_invitation(invitation_, leader());
    for (const auto& stage : plan_.stages)
      if (stage.closing) close(stage);
    return !stopped_;
  }

 private:
  const SeenMachine& seen(const std::string& name) const { return survey_.machine(name); }
  const Json* inheritance(const std::string& name) const {
    const auto found = survey_.inheritances.find(name);
    return found == survey_.inheritances.end() ? nullptr : &found->second;
  }
  Remote& leader() const { return fleet_.at(survey_.leader); }
  Client api() const { return Client(leader().api(), {&here_.clock, std::chrono::minutes(1)}); }

  /// A lane waits for its own machines and the leader, so a slow or lost worker delays no other.
  /// Only what disrupts the cluster runs alone.
  void start(const ApplyStage& stage) {
    stage.disruptive || stage.after_all ? queues_.await_all() : queues_.await(survey_.leader);
    for (const auto& lane : stage.lanes) {
      Words machines;
      for (const auto& action : lane) machines.push_back(action.machine);
      queues_.add(machines, [this, &lane, &stage] { run_lane(lane, stage); });
    }
    if (stage.disruptive) queues_.await_all();
  }

  /// No webhook stays suspended just because a timer or an add-on has failed.
  void close(const ApplyStage& stage) {
    for (const auto& action : stage.lanes.front()) {
      if (!stopped_ && !fleet_.failure(action.machine))
        fleet_.perform(action.machine, action.summary, [&] { dispatch(action); });
      else if (action.kind == Do::resume_webhooks &&
               (stopped_ || !attempt([&] { return dispatch(action), true; })))
        fleet_.warn(action.machine, "left to the next `apply`, after a failure: " + action.summary);
    }
  }

  /// A run that ends early then leaves the backup to the next one.
  void note_owed_backup(const MachineAction& action) {
    if ((action.kind == Do::upgrade || action.kind == Do::backup_timer) &&
        action.machine == survey_.leader &&
        std::ranges::count(plan_.actions(), Do::backup, &MachineAction::kind) > 0)
      request_backup(leader());
  }

  void run_lane(const std::vector<MachineAction>& lane, const ApplyStage& stage) {
    for (const auto& action : lane) {
      if (stopped_) return;
      if (fleet_.failure(action.machine)) {
        if (stage.after_all)
          fleet_.warn(action.machine, "skipped after an earlier failure: " + action.summary);
        continue;
      }
      if (fleet_.perform(action.machine, action.summary, [&] { run_action(action, stage); }))
        continue;
      // No other step needs these, and the user needs the kubeconfig to find out why they fail.
      if (action.kind == Do::backup_timer || stage.after_all) return;
      if (stage.disruptive || seen(action.machine).spec.control_plane) stopped_ = true;
    }
  }

  void run_action(const MachineAction& action, const ApplyStage& stage) {
    try {
      note_owed_backup(action);
      dispatch(action);
      if (stage.disruptive)
        here_.clock.await("the cluster to be healthy", kHealthy,
                          [&] { return unhealthy_component(file_, action.machine, leader()); });
    } catch (Error& error) {
      if (action.kind == Do::upgrade_node || action.kind == Do::upgrade_kubelet)
        error.remedy +=
            "; to roll back: reinstall the previous kubelet where it was replaced, then run "
            "`kcluster upgrade rollback` on each upgraded control plane, " +
            survey_.leader + " last";
      if (action.kind == Do::follow) error.remedy += "; to roll back: apply the previous file";
      throw;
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
        {Do::create_cas, [&] { create_cas(); }},
        {Do::receive_cas, [&] { receive_cas(action); }},
        {Do::init, [&] { init(action); }},
        {Do::remove_member, [&] { remove_member(action); }},
        {Do::replace, [&] { remove_predecessor(action); }},
        {Do::move, [&] { move(action); }},
        {Do::reconfigure, [&] { reconfigure(action); }},
        {Do::follow, [&] { reconfigure(action); }},
        {Do::endpoint, [&] { set_endpoint(action); }},
        {Do::upgrade_etcd, [&] { upgrade_etcd(action); }},
        {Do::upgrade,
         [&] {
           upgrade(action, Words({"apply", file_.version(), "--yes"}));
         }},
        {Do::upgrade_node, [&] { upgrade(action, {"node"}); }},
        {Do::upgrade_kubelet, [&] { upgrade_kubelet(action); }},
        {Do::join, [&] { join_cluster(action); }},
        {Do::pod_network, [&] { apply_network(); }},
        {Do::watch_nodes, [&] { replace_bridge_timer(action); }},
        {Do::mark, [&] { mark(seen(name).spec); }},
        {Do::backup_timer,
         [&] { schedule_backups(file_, seen(name).facts->program, fleet_.at(name), here_); }},
        {Do::addon, [&] { addon(action); }},
        {Do::prune_addon, [&] { addon(action); }},
        {Do::remove, [&] { remove(action); }},
        {Do::resume_webhooks, [&] { resume(); }},
        {Do::backup, take_backup_}};
    work.at(action.kind)();
  }

  void command(const MachineAction& action, Words words, std::string_view input = {}) {
    words.insert(words.begin(), {seen(action.machine).facts->program, "--progress=json"});
    fleet_.at(action.machine).step(action.summary, words, input);
  }

  void send_program(const MachineAction& action) {
    fleet_.at(action.machine).call("install", {{"program", seen(action.machine).facts->program}});
  }

  void install(const MachineAction& action, const Words& packages) {
    send_program(action);  // with the scripts
    auto file = file_;     // the machine's own settings may let it keep its swap
    file.config.kubelet.merge_patch(seen(action.machine).spec.kubelet);
    for (const auto& package : packages)
      fleet_.at(action.machine)
          .step("install " + package, setup_command(file, package, kAgentCache));
  }

  void load_bundle(const MachineAction& action) {
    auto& remote = fleet_.at(action.machine);
    const auto bundle = here_.files.open(file_.bundle);
    if (!bundle) throw Error(file_.bundle + " no longer exists");
    remote.upload(*bundle, cached("bundle.tar"));
    command(action, {"bundle", "load", cached("bundle.tar"),
                     "--cri-socket=" + file_.config.init.node.cri_socket});
    remote.run({"rm", cached("bundle.tar")});
  }

  /// Only saves time. What needs an image pulls it again, and decides whether it can do without.
  void pull(const MachineAction& action) {
    const auto& machine = seen(action.machine);
    Words words{"config", "images", "pull", "--config=-"};
    for (const auto& image : images_to_pull(file_, survey_, machine))
      words.push_back("--image=" + image);
    try {
      command(action, words, init_documents(file_, machine.spec));
    } catch (const Unreachable&) {
      throw;
    } catch (const Interrupted&) {
      throw;
    } catch (const Error& error) {
      fleet_.warn(action.machine, error.what());
    }
  }

  void download_kubelet(const MachineAction& action) {
    send_program(action);  // with the scripts
    auto words = setup_command(file_, "kubelet", kAgentCache);
    words.emplace_back("--download-only");
    fleet_.at(action.machine).step(action.summary, words);
  }

  void create_cas() {
    for (const auto* phase :
         {"certs ca", "certs front-proxy-ca", "certs etcd-ca", "certs sa", "encryption"}) {
      const auto words = split(fmt::format("kcluster init phase {} --config=-", phase), ' ');
      require_success(leader().run(words, init_documents(file_, seen(survey_.leader).spec)));
    }
  }

  void receive_cas(const MachineAction& action) {
    Json request{{"files", plan_upload_certs(file_.config).files},
                 {"key", make_certificate_key().reveal()}};
    request["sealed"] = leader().call("export-cas", request);
    fleet_.at(action.machine).call("import-cas", request);
  }

  void remove_member(const MachineAction& action) {
    command(action, {"etcd", "remove-member", action.member});
  }

  /// Its pods went with the machine, also those without a controller.
  void remove_predecessor(const MachineAction& action) {
    if (const auto* old = inheritance(action.member)) {
      auto client = api();
      save_inheritance(action.member, *old, client);
    }
    command(action, {"node", "remove", action.member, "--force"});
  }

  void move(const MachineAction& action) {
    command(action, {"reconfigure", "address", seen(action.machine).spec.address, "--yes"});
  }

  void reconfigure(const MachineAction& action) {
    const bool leads = action.kind == Do::reconfigure;
    auto words =
        leads ? Words{"reconfigure", "apply", "--yes", "--config=-"} : Words{"reconfigure", "node"};
    pass_files_to_reconfigure(words, file_, seen(action.machine), fleet_.at(action.machine));
    command(action, words, leads ? settings_documents(file_) : "");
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
    command(action, {"pod-network", "install"});
  }

  void init(const MachineAction& action) {
    Words words{"init", "--config=-", "--skip-token-print"};
    if (file_.has_bridge()) words.emplace_back("--pod-network=bridge");
    if (!file_.virtual_ip.empty()) words.push_back("--virtual-ip=" + file_.virtual_ip);
    if (const auto& together = survey_.initial_control_planes; !together.empty())
      words.push_back("--initial-control-planes=" + join(together, ","));
    command(action, words, init_documents(file_, seen(action.machine).spec));
  }

  void set_endpoint(const MachineAction& action) {
    const bool shares = seen(action.machine).spec.control_plane && !file_.virtual_ip.empty();
    command(action, {"reconfigure", "endpoint",
                     shares ? "--virtual-ip=" + file_.virtual_ip : file_.endpoint()});
  }

  /// Without a tag, the command only finishes its interrupted change.
  void upgrade_etcd(const MachineAction& action) {
    Words words{"reconfigure", "node"};
    if (!action.member.empty()) words.push_back("--etcd-image-tag=" + action.member);
    command(action, words);
  }

  void upgrade(const MachineAction& action, Words words) {
    words.insert(words.begin(), "upgrade");
    const auto& init = file_.config.init;
    for (const auto& check : init.node.ignore_preflight_errors)
      words.push_back("--ignore-preflight-errors=" + check);
    if (!init.patches_directory.empty()) words.push_back("--patches=" + init.patches_directory);
    command(action, words);
  }

  Words draining(Words words) const {
    if (plan_.force) words.emplace_back("--force");
    return words;
  }

  /// The first run leaves the node drained until the new kubelet is there.
  void upgrade_kubelet(const MachineAction& action) {
    upgrade(action, draining({"node", "--drain"}));
    if (seen(action.machine).facts->kubelet == file_.version()) return;
    install(action, {"kubelet"});
    upgrade(action, draining({"node", "--drain"}));
  }

  Json invitation() {
    const std::lock_guard held(inviting_);
    if (!invitation_.is_null()) return invitation_;
    Words words{"join-command", "--ttl=2h"};
    const auto needs_keys = [this](const MachineAction& action) {
      return action.kind == Do::join && seen(action.machine).spec.control_plane;
    };
    if (std::ranges::any_of(plan_.actions(), needs_keys)) words.emplace_back("--control-plane");
    return invitation_ = leader().query(words);
  }

  void join_cluster(const MachineAction& action) {
    auto spec = seen(action.machine).spec;
    if (const auto* old = inheritance(spec.name)) spec = with_inherited_taints(spec, *old);
    command(action, {"join", "--config=-"}, join_document(file_, spec, invitation()));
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
    client.change("/api/v1/nodes/" + spec.name, [&](Json& node) {
      node = marked_node(old ? with_inheritance(node, *old) : node, spec);
    });
    if (old) forget_inheritance(spec.name, client);
  }

  void resume() {
    auto client = api();
    resume_webhooks(client, here_.clock,
                    [this](const Event& event) { fleet_.warn(survey_.leader, event.text); });
  }

  /// A Node says its own address, so the machine there is reset only if it is that very node.
  void remove(const MachineAction& action) {
    MachineSpec spec{action.machine, internal_address(survey_.nodes.at(action.machine)), false,
                     file_.ssh};
    spec.ssh.host = spec.address;
    const MachineAction removal{action.kind, survey_.leader, "remove " + spec.name, "", spec.name};
    if (std::ranges::count(file_.machines, spec.address, &MachineSpec::address) > 0)
      return remove_predecessor(removal);
    const auto facts = attempt([&] { return fleet_.at(spec).facts(); });
    command(removal, draining({"node", "remove", spec.name}));
    if (facts && facts->node == spec.name && facts->cas == seen(survey_.leader).facts->cas)
      return reset_machine(fleet_.at(spec), *facts);
    fleet_.warn(spec.name, "not reset; run `kcluster reset` there: " +
                               (facts ? spec.address + " is not this node" : facts.why));
  }

  /// Their timers would do it within seconds; twice, as a newcomer waits until the others know it.
  void sync_virtual_ips(const Words& control_planes) {
    const Words sync{"systemctl", "start", "kcluster-virtual-ip-sync.service"};
    for (int round = 0; round < 2 && !stopped_; ++round) {
      Queues all;
      for (const auto& name : control_planes)
        all.add({name}, [&] { fleet_.attempt_on(name, [&] { fleet_.at(name).run(sync); }); });
      all.await_all();
    }
  }

  void await_ready(const std::string& node) {
    const auto missing = [&] {
      return stopped_ ? Reason() : unready(api().get("/api/v1/nodes/" + node).value_or(Json()));
    };
    if (!stopped_)
      fleet_.perform(node, "wait until the node is ready",
                     [&] { here_.clock.await("the node to be ready", kHealthy, missing); });
  }

  void await_newcomers() {
    queues_.await(survey_.leader);
    Words control_planes;
    for (const auto& machine : file_.machines)
      if (machine.control_plane) control_planes.push_back(machine.name);
    const auto is_new = [this](const std::string& name) { return !seen(name).is_member(); };
    if (!file_.virtual_ip.empty() && std::ranges::any_of(control_planes, is_new))
      queues_.add(control_planes, [this, control_planes] { sync_virtual_ips(control_planes); });
    if (!file_.has_pod_network() || (file_.holds_workloads && !file_.has_bridge()))
      return;  // without one no node becomes ready
    if (file_.pod_network.kind == PodNetworkChoice::Kind::none && fleet_.failure(survey_.leader))
      return;  // it is an add-on, and may be what failed
    for (const auto& machine : file_.machines)
      if (is_new(machine.name))
        queues_.add({machine.name}, [this, &machine] { await_ready(machine.name); });
  }

  const MachinesFile& file_;
  const Survey& survey_;
  const ApplyPlan& plan_;
  Fleet& fleet_;
  Ports& here_;
  const std::function<void()>& take_backup_;
  std::mutex inviting_;
  Json invitation_;
  std::atomic<bool> stopped_ = false;
  Queues queues_;  ///< last, so that its jobs end first
};

}  // namespace

bool apply_plan(const MachinesFile& file, const Survey& survey, const ApplyPlan& plan, Fleet& fleet,
                Ports& here, const std::function<void()>& take_backup) {
  return Applier(file, survey, plan, fleet, here, take_backup).run();
}

void reset_machines(const Survey& survey, const ResetChoices& choices, Fleet& fleet) {
  const auto reset = [&](const MachineSpec& spec) {
    fleet.perform(spec.name, "reset", [&] {
      reset_machine(fleet.at(spec), *survey.machine(spec.name).facts, choices);
    });
  };
  fleet.each([&](const MachineSpec& spec, Remote&) {
    if (!spec.control_plane) reset(spec);
  });
  for (auto machine = survey.machines.rbegin(); machine != survey.machines.rend(); ++machine)
    if (machine->spec.control_plane) reset(machine->spec);
}

std::optional<std::string> unhealthy_component(const MachinesFile& file, const std::string& machine,
                                               Remote& control_plane) {
  const auto status = control_plane.query({"status"});
  if (list_in(status, "/components").empty() || string_in(status, "/cluster/endpoint").empty())
    return "no API server responds";
  for (const auto& component : status["components"]) {
    const auto listed =
        std::ranges::find(file.machines, string_in(component, "/node"), &MachineSpec::name);
    if (listed != file.machines.end() && (listed->control_plane || listed->name == machine) &&
        component.at("well") != true)
      return fmt::format("{} on {}: {}", string_in(component, "/name"), listed->name,
                         string_in(component, "/why"));
  }
  return std::nullopt;
}

void withdraw_invitation(const Json& invitation, Remote& control_plane) {
  if (const auto token = Token::parse(string_in(invitation, "/token")))
    attempt([&] {
      return Client(control_plane.api())
          .remove("/api/v1/namespaces/kube-system/secrets/" + token_secret_name(token->id));
    });
}

}  // namespace kcluster
