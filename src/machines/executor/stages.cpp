#include "machines/executor/stages.h"

#include <algorithm>
#include <atomic>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/readiness.h"
#include "machines/agent/hook.h"
#include "machines/executor/queues.h"
#include "phases/drain.h"
#include "phases/reach.h"
#include "plan/machines/maintenance.h"

namespace kcluster {
namespace {

constexpr Millis kHealthy = std::chrono::minutes(5);

class StageRunner {
 public:
  using Kind = MachineAction::Kind;
  using Names = std::vector<std::string>;

  StageRunner(const FleetPlan& plan, const Handlers& handlers, Members& members)
      : plan_(plan),
        handlers_(handlers),
        members_(members),
        file_(members.file),
        survey_(members.survey),
        fleet_(members.fleet),
        maintenance_(plan, members),
        has_drains_(std::ranges::any_of(plan.actions(), &MachineAction::drains)) {}

  RunOutcome run(const std::function<void()>& refresh_kubeconfig) {
    for (const auto& stage : plan_.stages) {
      if (!stage.closing) start(stage);
      if (stage.refreshes_kubeconfig && !stopped_) refresh_kubeconfig();
      if (stage.plans_again) return stopped_ ? RunOutcome::stopped : RunOutcome::plans_again;
    }
    if (plan_.awaits_nodes) await_newcomers();
    queues_.await_all();
    if (plan_.awaits_nodes && file_.has_api_balancer() && !plan_.stages.empty())
      sync_api_balancers();
    if (plan_.awaits_nodes) spread_dns_over_newcomers();
    if (members_.has_invited()) members_.withdraw_invitations();
    for (const auto& stage : plan_.stages)
      if (stage.closing) close(stage);
    return stopped_ ? RunOutcome::stopped : RunOutcome::complete;
  }

 private:
  /// An action, with its place in the plan.
  struct Turn {
    const FleetStage& stage;
    const FleetLane& lane;
    FleetLane::const_iterator action;
  };

  /// A lane waits for its own machines and the leader, so a slow or lost worker delays no other.
  void start(const FleetStage& stage) {
    const bool alone = stage.runs_alone() || !stage.checkpoint.empty();
    alone || stage.after_all ? queues_.await_all() : queues_.await(survey_.leader);
    if (stopped_) return;
    if (!stage.checkpoint.empty()) handlers_.checkpoint(stage.checkpoint);
    if (stage.upgrades_control_plane()) maintenance_.note_addons();
    if (has_drains_ && may_restart_api(stage)) maintenance_.expect_api_restart();
    if (stage.disruptive) lanes_left_ = stage.lanes.size();
    for (const auto& lane : stage.lanes) {
      Names machines;
      for (const auto& action : lane) machines.push_back(action.machine);
      queues_.add(machines, [this, &lane, &stage] { run_lane(lane, stage); });
    }
    if (!alone) return;
    queues_.await_all();
    stopped_ = stopped_ || stage_failed_;
  }

  bool may_restart_api(const FleetStage& stage) const {
    return stage.runs_alone() && std::ranges::any_of(stage.lanes, [this](const FleetLane& lane) {
             return lane.front().machine == survey_.leader;
           });
  }

  /// No webhook stays suspended just because a timer or an add-on has failed.
  void close(const FleetStage& stage) {
    const auto& lane = stage.lanes.front();
    for (auto action = lane.begin(); action != lane.end(); ++action) {
      const Turn turn{stage, lane, action};
      if (!stopped_ && !fleet_.failure(action->machine))
        perform(turn);
      else if (action->kind == Kind::resume_webhooks &&
               (stopped_ || !attempt([&] { return dispatch(turn); })))
        fleet_.warn(action->machine,
                    "left to the next `apply`, after a failure: " + action->summary);
    }
  }

  /// In a stage that runs alone, one lane's failure lets the others finish: a node that has begun
  /// its maintenance also gets its hooks.
  void run_lane(const FleetLane& lane, const FleetStage& stage) {
    for (auto action = lane.begin(); action != lane.end() && !stopped_; ++action) {
      const bool failed_before = fleet_.failure(action->machine).has_value();
      const Turn turn{stage, lane, action};
      if (!failed_before && perform(turn) && await_workloads(turn)) continue;
      if (stage.runs_alone()) return void(stage_failed_ = true);
      if (failed_before && stage.after_all)
        fleet_.warn(action->machine, "skipped after an earlier failure: " + action->summary);
      if (failed_before) continue;
      // No other step needs these, and the user needs the kubeconfig to find out why they fail.
      if (action->kind == Kind::backup_timer || stage.after_all) return;
      if (survey_.machine(action->machine).spec.control_plane) stopped_ = true;
    }
  }

  bool perform(const Turn& turn) {
    const auto& action = *turn.action;
    return fleet_.perform(action.machine, action.summary, [&] {
      try {
        auto output = dispatch(turn);
        if (turn.stage.disruptive && action.kind != Kind::hook) await_health(turn.stage);
        const std::lock_guard held(recording_);
        survey_.performed.push_back({action.machine, action.summary, std::move(output)});
      } catch (const Interrupted&) {
        throw;
      } catch (Error& error) {
        undo_hooks(turn);
        if (!action.failure_hint.empty())
          error.remedy += (error.remedy.empty() ? "" : "; ") + action.failure_hint;
        throw;
      }
    });
  }

  bool is_followed_by_hook(const Turn& turn) const {
    return turn.action + 1 != turn.lane.end() && is_after_ready(turn.action[1]);
  }

  /// After the node's hooks, which may be what its workloads need. What an interrupted run has left
  /// only holds up further drains, so that an `apply` can still repair the workload.
  bool await_workloads(const Turn& turn) {
    const auto& action = *turn.action;
    const auto& name = action.machine;
    if (is_followed_by_hook(turn) ||
        !(action.drains || action.kind == Kind::end_maintenance || is_after_ready(action)))
      return true;
    bool waits = false;
    const auto finish_at_once = [&] {
      auto api = members_.api(name);
      if (!has_drains_) return forget_moved_workloads(name, api);
      waits = plan_.drain_of(name).waits_for_workloads() && maintenance_.lacks_replicas(name);
      if (!waits) maintenance_.await_workloads(name);
    };
    return fleet_.attempt_on(name, finish_at_once) &&
           (!waits || fleet_.perform(name, "wait until its workloads are ready",
                                     [&] { maintenance_.await_workloads(name); }));
  }

  /// Both pods of CoreDNS start on the first node.
  void spread_dns_over_newcomers() {
    const auto has_joined = [](const SeenMachine& each) { return each.facts && !each.is_member(); };
    if (!stopped_ && !file_.holds_workloads && !fleet_.failure(survey_.leader) &&
        std::ranges::any_of(survey_.machines, has_joined))
      maintenance_.spread_dns(survey_.leader);
  }

  /// Once for the whole batch, since the answer grows with the cluster.
  void await_health(const FleetStage& stage) {
    if (--lanes_left_ > 0) return;
    Names machines;
    for (const auto& lane : stage.lanes)
      if (lane.front().kind != Kind::remove) machines.push_back(lane.front().machine);
    members_.here.clock.await("the cluster to be healthy", kHealthy, [&] {
      return unhealthy_component(file_, machines, members_.control_plane());
    });
    if (!stage.upgrades_control_plane()) return;
    const bool is_last = stage.lanes.front().front().version == file_.version();
    maintenance_.await_addons(is_last ? Rollout::begun : Rollout::complete);
  }

  Json dispatch(const Turn& turn) {
    const auto& action = *turn.action;
    const bool hooks_follow = is_followed_by_hook(turn);
    Json output;
    const auto work = [&] {
      if (action.kind != Kind::command) return handlers_.act(action, maintenance_);
      output = fleet_.at(action.machine).step(action.summary, action.command.value());
      if (action.drains) maintenance_.await_node(action.machine);
    };
    if (action.kind == Kind::hook)
      run_hook(action, ProgramAction::run);
    else if (action.kind == Kind::end_maintenance)
      maintenance_.end(action.machine, hooks_follow);
    else if (action.drains)
      maintenance_.service(action, hooks_follow, work);
    else if (action.kind == Kind::reconfigure || action.kind == Kind::follow)
      maintenance_.keep_workloads(action.machine, work);
    else
      work();
    if (is_after_ready(action) && !hooks_follow) maintenance_.note_hooks_due(action.machine, false);
    return output;
  }

  bool is_after_ready(const MachineAction& action) const {
    return action.kind == Kind::hook && hook_of(action, file_).moment == Hook::Moment::after_ready;
  }

  void run_hook(const MachineAction& action, ProgramAction which) {
    const auto& hook = hook_of(action, file_);
    const auto& spec = survey_.machine(action.machine).spec;
    const auto& command = members_.runner.command();
    const PhaseFacts facts{.command = command.substr(command.find(' ') + 1),
                           .node = spec.name,
                           .role = spec.control_plane ? "control-plane" : "worker",
                           .address = spec.address,
                           .version = action.version.empty() ? file_.version() : action.version,
                           .moment = std::string(moment_name(hook.moment))};
    if (hook.local)
      return run_user_program(hook, which, facts, members_.here,
                              Path(absolute(file_.source)).parent_path());
    fleet_.at(spec).step(
        action.summary,
        node_command::hook(hook, which == ProgramAction::run ? "run" : "undo", facts));
  }

  /// Those that came just before the failed action, and that one itself, the last one first.
  void undo_hooks(const Turn& turn) {
    auto action = std::make_reverse_iterator(turn.action);
    if (turn.action->kind == Kind::hook) --action;
    for (; action != turn.lane.rend() && action->kind == Kind::hook; ++action) {
      if (hook_of(*action, file_).undo.empty()) continue;
      const auto undone = attempt([&] { run_hook(*action, ProgramAction::undo); });
      if (undone)
        fleet_.notify(action->machine, "the hook " + action->member + " was undone");
      else
        fleet_.warn(action->machine,
                    "the hook " + action->member + " was not undone: " + undone.why);
    }
  }

  /// Their timers would do it within seconds; twice, as a newcomer waits until the others know it.
  void sync_virtual_ips(const Names& control_planes) {
    const Names sync{"systemctl", "start", "kcluster-virtual-ip-sync.service"};
    for (int round = 0; round < 2 && !stopped_; ++round) {
      Queues all;
      for (const auto& name : control_planes)
        all.add({name},
                [&] { fleet_.attempt_on(name, [&] { fleet_.at(name).run_program(sync); }); });
      all.await_all();
    }
  }

  /// So that the run can end, and any control plane fail, before their timers get to it.
  void sync_api_balancers() {
    for (const auto& machine : survey_.machines)
      if (const auto& name = machine.spec.name; machine.facts && !stopped_ && !fleet_.failure(name))
        queues_.add({name}, [this, &name] {
          fleet_.attempt_on(name, [&] {
            fleet_.at(name).run_program({"systemctl", "start", api_balancer::sync_unit});
          });
        });
    queues_.await_all();
  }

  void await_ready(const std::string& node) {
    const auto missing = [&] {
      return stopped_ ? std::nullopt
                      : unready(members_.api().get("/api/v1/nodes/" + node).value_or(Json()));
    };
    if (!stopped_)
      fleet_.perform(node, "wait until the node is ready",
                     [&] { members_.here.clock.await("the node to be ready", kHealthy, missing); });
  }

  void await_newcomers() {
    queues_.await(survey_.leader);
    Names control_planes;
    for (const auto& machine : file_.machines)
      if (machine.control_plane) control_planes.push_back(machine.name);
    const auto is_new = [this](const std::string& name) {
      return !survey_.machine(name).is_member();
    };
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

  const FleetPlan& plan_;
  const Handlers& handlers_;
  Members& members_;
  const MachinesFile& file_;
  Survey& survey_;
  Fleet& fleet_;
  Maintenance maintenance_;
  bool has_drains_;
  std::mutex recording_;
  std::atomic<bool> stopped_ = false, stage_failed_ = false;
  std::atomic<std::size_t> lanes_left_ = 0;  ///< of a disruptive stage
  Queues queues_;                            ///< last, so that its jobs end first
};

}  // namespace

RunOutcome run_stages(const FleetPlan& plan, const Handlers& handlers, Members& members,
                      const std::function<void()>& refresh_kubeconfig) {
  return StageRunner(plan, handlers, members).run(refresh_kubeconfig);
}

}  // namespace kcluster
