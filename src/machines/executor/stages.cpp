#include "machines/executor/stages.h"

#include <algorithm>
#include <atomic>
#include <functional>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kubernetes/readiness.h"
#include "machines/executor/action_run.h"
#include "machines/executor/hooks.h"
#include "machines/executor/image_puller.h"
#include "machines/executor/queues.h"
#include "machines/plan/maintenance.h"
#include "node/drain.h"

namespace kcluster {
namespace {

constexpr Millis kHealthy = std::chrono::minutes(5);

class StageRunner {
 public:
  using Names = std::vector<std::string>;

  StageRunner(const FleetPlan& plan, const StageCallbacks& callbacks, Members& members)
      : plan_(plan),
        callbacks_(callbacks),
        members_(members),
        file_(members.file),
        survey_(members.survey),
        fleet_(members.fleet),
        maintenance_(plan, members),
        puller_(plan.force, members),
        has_drains_(std::ranges::any_of(plan.actions(), &MachineAction::drains)) {}

  RunOutcome run() {
    for (const auto& stage : plan_.stages) {
      if (!stage.closing) start(stage);
      if (stage.refreshes_kubeconfig && !stopped_) callbacks_.refresh_kubeconfig();
      if (stage.plans_again) return stopped_ ? RunOutcome::stopped : RunOutcome::plans_again;
    }
    await_newcomers();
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
    if (alone || stage.after_all)
      queues_.await_all();
    else
      queues_.await(survey_.leader);
    if (stopped_) return;
    if (!stage.checkpoint.empty()) callbacks_.checkpoint(stage.checkpoint);
    if (!prepare_drains(stage)) {
      stopped_ = true;
      return;
    }
    if (stage.rolls_out_addons) maintenance_.note_addons();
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

  bool prepare_drains(const FleetStage& stage) {
    Names drained;
    for (const auto& action : FleetPlan{{stage}}.actions())
      if (evicts_pods(action, survey_)) drained.push_back(action.machine);
    return drained.empty() || (puller_.prepare(drained) && await_kube_proxies(drained));
  }

  /// A node whose kube-proxy has no rules would go on sending requests to evicted pods.
  bool await_kube_proxies(const Names& drained) {
    return std::ranges::all_of(maintenance_.idle_kube_proxies(drained), [this](const auto& name) {
      return fleet_.perform(name, "wait until its kube-proxy works",
                            [&] { maintenance_.await_kube_proxy(name); });
    });
  }

  bool may_restart_api(const FleetStage& stage) const {
    return stage.runs_alone() && std::ranges::any_of(stage.lanes, [this](const FleetLane& lane) {
             return lane.front().machine == survey_.leader;
           });
  }

  void close(const FleetStage& stage) {
    const auto& lane = stage.lanes.front();
    for (auto action = lane.begin(); action != lane.end(); ++action) {
      const Turn turn{stage, lane, action};
      if (!stopped_ && !fleet_.failure(action->machine))
        perform(turn);
      else if (action->is_cleanup && (stopped_ || !attempt([&] { return dispatch(turn); })))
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
      if (stage.runs_alone()) {
        stage_failed_ = true;
        return;
      }
      if (failed_before && stage.after_all)
        fleet_.warn(action->machine, "skipped after an earlier failure: " + action->summary);
      if (failed_before) continue;
      // No other step needs these, and the user needs the kubeconfig to find out why they fail.
      if (action->is_optional || stage.after_all) return;
      if (survey_.machine(action->machine).spec.control_plane) stopped_ = true;
    }
  }

  bool perform(const Turn& turn) {
    const auto& action = *turn.action;
    return fleet_.perform(action.machine, action.summary, [&] {
      try {
        auto performed = dispatch(turn);
        if (turn.stage.disruptive && is_last_work(turn) && --lanes_left_ == 0)
          await_health(turn.stage);
        if (turn.stage.rolls_out_addons) maintenance_.await_addons();
        const std::lock_guard held(recording_);
        survey_.performed.push_back(std::move(performed));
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

  /// Whether it is the last action of its lane that is not a hook.
  static bool is_last_work(const Turn& turn) {
    const auto is_hook = [](const MachineAction& each) { return hook_of(each) != nullptr; };
    return !is_hook(*turn.action) && std::all_of(turn.action + 1, turn.lane.end(), is_hook);
  }

  bool is_followed_by_hook(const Turn& turn) const {
    return turn.action + 1 != turn.lane.end() && is_after_ready(turn.action[1]);
  }

  /// After the node's hooks, which may be what its workloads need. What an interrupted run has left
  /// only holds up further drains, so that an `apply` can still repair the workload.
  bool await_workloads(const Turn& turn) {
    const auto& action = *turn.action;
    const auto& name = action.machine;
    if (is_followed_by_hook(turn) || action.stays_drained ||
        !(action.drains || action.work.as<EndMaintenance>() != nullptr || is_after_ready(action)))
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

  /// Once for the whole batch, since the answer grows with the cluster.
  void await_health(const FleetStage& stage) {
    Names machines;
    for (const auto& lane : stage.lanes)
      if (!lane.front().removes_node) machines.push_back(lane.front().machine);
    // After the last restart, the pods must be Ready too, as `status` expects them.
    const auto last = std::find_if(plan_.stages.rbegin(), plan_.stages.rend(),
                                   std::mem_fn(&FleetStage::disruptive));
    auto* own_probes = &*last == &stage ? nullptr : &members_;
    const auto began = members_.here.clock.now();
    members_.here.clock.await("the cluster to be healthy", kHealthy, [&] {
      auto why = unhealthy_component(file_, machines, members_.control_plane(), own_probes);
      if (why) maintenance_.refuse_if_control_plane_removed(began);
      return why;
    });
    maintenance_.unblock_kube_proxy();
  }

  PerformedAction dispatch(const Turn& turn) {
    const auto& action = *turn.action;
    ActionRun run{action, plan_, members_, maintenance_, is_followed_by_hook(turn)};
    const auto work = [&] {
      action.work.perform(run);
      callbacks_.checks.measure([&] { await_effect(run); });
    };
    const auto began = members_.here.clock.now();
    if (action.drains)
      maintenance_.service(action, run.hooks_follow, work);
    else
      work();
    return {action.machine, action.summary, std::move(run.output), run.has_changed,
            std::chrono::duration_cast<Millis>(members_.here.clock.now() - began)};
  }

  /// Those that came just before the failed action, and that one itself, the last one first.
  void undo_hooks(const Turn& turn) {
    const auto* failed = hook_of(*turn.action);
    auto action = std::make_reverse_iterator(turn.action + (failed == nullptr ? 0 : 1));
    bool all_undone = true;
    for (; action != turn.lane.rend() && hook_of(*action) != nullptr; ++action)
      all_undone &= undo_hook(*action, members_);
    const auto& name = turn.action->machine;
    // The drain has not begun. What an earlier run has left is still due.
    if (failed != nullptr && failed->moment == Hook::Moment::before_drain && all_undone &&
        !is_in_maintenance(survey_, name))
      attempt([&] { maintenance_.note_hooks_due(name, false); });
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

  /// Both pods of CoreDNS start on the first node, so one moves afterwards.
  void await_newcomers() {
    const auto& newcomers = plan_.newcomers;
    queues_.await(survey_.leader);
    if (!newcomers.need_leader || !fleet_.failure(survey_.leader))
      for (const auto& name : newcomers.awaited)
        queues_.add({name}, [this, &name] { await_ready(name); });
    queues_.await_all();
    if (newcomers.get_dns && !stopped_ && !fleet_.failure(survey_.leader))
      maintenance_.spread_dns(survey_.leader);
  }

  const FleetPlan& plan_;
  const StageCallbacks& callbacks_;
  Members& members_;
  const MachinesFile& file_;
  Survey& survey_;
  Fleet& fleet_;
  Maintenance maintenance_;
  ImagePuller puller_;
  bool has_drains_;
  std::mutex recording_;
  std::atomic<bool> stopped_ = false, stage_failed_ = false;
  std::atomic<std::size_t> lanes_left_ = 0;  ///< of a disruptive stage
  Queues queues_;                            ///< last, so that its jobs end first
};

}  // namespace

void RunsCommand::run(ActionRun& run) const { run.output = run.step(command); }

void EndMaintenance::run(ActionRun& run) const {
  run.maintenance.end(run.action.machine, run.hooks_follow);
}

NotYet EndMaintenance::missing(ActionRun& run) const {
  return unless(!is_cordoned_for_maintenance(run.node()), "the node is still cordoned");
}

RunOutcome run_stages(const FleetPlan& plan, const StageCallbacks& callbacks, Members& members) {
  return StageRunner(plan, callbacks, members).run();
}

}  // namespace kcluster
