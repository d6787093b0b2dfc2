#include "phases/etcd/undelete/run.h"

#include <algorithm>
#include <span>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/parallel.h"
#include "host/await.h"
#include "kube/managed_fields.h"
#include "kube/refusal.h"
#include "kube/rollout.h"
#include "phases/etcd/objects/live_objects.h"
#include "phases/etcd/undelete/order.h"
#include "phases/etcd/undelete/put_back.h"
#include "phases/etcd/undelete/readiness.h"

namespace kcluster {
namespace {

using Action = UndeleteStep::Action;

constexpr std::size_t kRequestsAtOnce = 8;
constexpr Millis kBetweenTries{500};
/// For a failure that may pass, but that nothing in this run will mend.
constexpr Seconds kPassing{30};
/// From the start of a deletion. Pods get 30 s by default, and a namespace needs several passes.
constexpr Seconds kDeleting{90};
/// For an operator to overwrite what it does not accept.
constexpr Seconds kSettling{5};

struct Task {
  enum class State { due, written, done };
  const UndeleteStep* step;
  int stage;
  State state = State::due;
  Json live = {};
  UndeleteRecord::Problem problem = {};
  bool is_held = false;
  std::optional<Time> first_failure = {};
  Time next_try = {}, last_try = Time::max();
  std::string webhook = {};  ///< the Service of the one that is down

  const SavedObject& saved() const { return step->of->saved; }
};

bool selects_pods_of(const Json& service, const Json& workload) {
  const auto& selector = value_in(service, "/spec/selector");
  const auto& labels = value_in(workload, "/spec/template/metadata/labels");
  for (const auto& each : selector.items())
    if (!labels.contains(each.key()) || labels[each.key()] != each.value()) return false;
  return !selector.empty();
}

/// Whether a controller has written its contents, and so may write them again.
bool has_operator(const Json& object) {
  return std::ranges::any_of(list_in(object, "/metadata/managedFields"), [](const Json& entry) {
    const auto manager = string_in(entry, "/manager");
    return is_controller(manager) && !manager.starts_with("kube-") &&
           value_in(entry, "/fieldsV1").contains("f:data");
  });
}

class UndeleteRun {
 public:
  UndeleteRun(const std::vector<UndeleteStep>& steps, const UndeleteInput& input,
              const UndeleteChoices& choices, const Client& api, const std::shared_ptr<Http>& http,
              const Clock& clock)
      : input_(input), choices_(choices), api_(api), writer_(http), clock_(clock) {
    for (const auto& step : steps) {
      if (step.changes()) tasks_.push_back({&step, stage_of(step)});
      if (step.blocks_users) blocking_.push_back(&step);
      if (step.is_loss && step.of->saved.kind() == "PersistentVolumeClaim")
        lost_claims_.insert(&step.of->saved);
    }
    for (const auto& each : input.objects) {
      owners_[each.saved.uid()] = each.stays() ? string_in(*each.live, "/metadata/uid") : "";
      if (each.saved.kind() == "Service")
        services_[each.saved.space() + "/" + each.saved.name()] = &each.saved;
    }
    for (const auto& task : tasks_)
      if (task.step->action == Action::create || task.step->action == Action::recreate)
        owners_.erase(task.saved().uid());
    look_up_other_owners();
  }

  UndeleteRecord run() && {
    run_due_tasks();
    try_await(clock_, "the objects", choices_.timeout, [&] { return advance(); });
    for (const auto& task : tasks_) {
      if (task.state != Task::State::due) record_.written.insert(task.step->path());
      if (task.state != Task::State::done && !task.problem.what.empty())
        record_.failed.emplace(task.step->path(), task.problem);
    }
    record_unready();
    return std::move(record_);
  }

 private:
  void look_up_other_owners() {
    std::set<std::string> selected;
    for (const auto& each : input_.objects) selected.insert(each.saved.uid());
    for (const auto& task : tasks_)
      for (const auto& owner : list_in(task.saved().object, "/metadata/ownerReferences")) {
        const auto uid = string_in(owner, "/uid");
        if (selected.contains(uid) || owners_.contains(uid)) continue;
        const Json named{
            {"apiVersion", owner.at("apiVersion")},
            {"kind", owner.at("kind")},
            {"metadata", {{"name", owner.at("name")}, {"namespace", task.saved().space()}}}};
        const auto live = api_.knows(owner.at("apiVersion"), owner.at("kind"))
                              ? api_.get(api_.path_of(named))
                              : std::nullopt;
        owners_[uid] = live && !is_being_deleted(*live) ? string_in(*live, "/metadata/uid") : "";
      }
  }

  /// Returns what it is waiting for.
  std::optional<std::string> advance() {
    run_due_tasks();
    for (const auto& task : tasks_)
      if (task.state != Task::State::done && !task.is_held && task.first_failure &&
          clock_.now() < task.last_try)
        return task.step->title() + ": " + task.problem.what;
    if (const auto unready = unready_objects(); !unready.empty())
      return unready.front().first->title() + ": " + unready.front().second;
    if (!std::exchange(has_retried_, true) && retry_refused())
      return "trying refused objects again";
    if (clock_.now() < settled_) return "operators may still change what was written";
    return std::nullopt;
  }

  /// What an admission rule has refused may be accepted now that the rest is there.
  bool retry_refused() {
    bool has_any = false;
    for (auto& task : tasks_) {
      if (task.state == Task::State::done || !task.first_failure) continue;
      task.next_try = {};
      task.last_try = Time::max();
      has_any = true;
    }
    return has_any;
  }

  /// The steps before that stage that have not brought their objects back.
  std::vector<const Task*> unfinished_before(int stage) const {
    std::vector<const Task*> found;
    for (const auto& task : tasks_)
      if (task.stage < stage && task.state == Task::State::due) found.push_back(&task);
    return found;
  }

  bool serves_webhook(const SavedObject& workload, const std::vector<const Task*>& waiting) const {
    return std::ranges::any_of(waiting, [&](const Task* task) {
      const auto service = services_.find(task->webhook);
      return service != services_.end() && service->second->space() == workload.space() &&
             selects_pods_of(service->second->object, workload.object);
    });
  }

  /// The step for which the object waits. A webhook's own pods do not wait for what it has to
  /// admit.
  const UndeleteStep* obstacle_of(const SavedObject& saved,
                                  const std::vector<const Task*>& unfinished) const {
    if (unfinished.empty() && blocking_.empty()) return nullptr;
    const Prerequisites prerequisites(saved);
    for (const auto* step : blocking_)
      if (prerequisites.include(*step)) return step;
    for (const auto* task : unfinished)
      if (prerequisites.include(*task->step) &&
          (task->webhook.empty() || !serves_webhook(saved, unfinished)))
        return task->step;
    return nullptr;
  }

  void run_due_tasks() {
    for (auto begin = tasks_.begin(); begin != tasks_.end();) {
      const auto stage = begin->stage;
      const auto end =
          std::find_if(begin, tasks_.end(), [&](const Task& task) { return task.stage != stage; });
      run_stage({begin, end});
      begin = end;
    }
    std::vector<Task*> incomplete;
    for (auto& task : tasks_)
      if (task.state == Task::State::written && is_due(task) && has_owners(task))
        incomplete.push_back(&task);
    work_on(incomplete);
  }

  void run_stage(std::span<Task> stage) {
    const auto unfinished = unfinished_before(stage.front().stage);
    std::vector<Task*> due;
    for (auto& task : stage) {
      if (task.state != Task::State::due || !is_due(task)) continue;
      const auto* obstacle = obstacle_of(task.saved(), unfinished);
      task.is_held = obstacle != nullptr;
      if (task.is_held)
        task.problem = {"it was held back, because it needs " + obstacle->title()};
      else
        due.push_back(&task);
    }
    work_on(due);
    for (const auto* task : due) {
      if (task->state == Task::State::due || task->step->action == Action::retain) continue;
      owners_[task->saved().uid()] = string_in(task->live, "/metadata/uid");
      if (has_operator(task->saved().object)) settled_ = clock_.now() + kSettling;
    }
  }

  bool is_due(const Task& task) const {
    const auto now = clock_.now();
    return now >= task.next_try && now < task.last_try;
  }

  bool has_owners(const Task& task) const {
    return std::ranges::all_of(
        list_in(task.saved().object, "/metadata/ownerReferences"),
        [&](const Json& owner) { return owners_.contains(string_in(owner, "/uid")); });
  }

  void work_on(const std::vector<Task*>& tasks) const {
    in_parallel(tasks.size(), kRequestsAtOnce, [&](std::size_t index) {
      try {
        send(*tasks[index]);
      } catch (const Interrupted&) {
        throw;
      } catch (const Error& error) {
        note_failure(*tasks[index], error);
      }
    });
  }

  void send(Task& task) const {
    if (task.state == Task::State::due) {
      task.live = put_back(*task.step, choices_, writer_);
      task = {task.step, task.stage, Task::State::written, std::move(task.live)};
    }
    if (is_incomplete(*task.step, task.live)) {
      if (!has_owners(task)) return;
      task.live = complete(*task.step, task.live, owners_, writer_);
    }
    task.state = Task::State::done;
    task.live = {{"metadata", {{"uid", string_in(task.live, "/metadata/uid")}}}};
  }

  void note_failure(Task& task, const Error& error) const {
    constexpr int kBadRequest = 400, kNotFound = 404;  // a new or changed definition takes a moment
    const auto now = clock_.now();
    task.problem = {error.what(), error.remedy};
    task.first_failure = task.first_failure.value_or(now);
    task.next_try = now + kBetweenTries;
    const auto* refusal = dynamic_cast<const Refusal*>(&error);
    const bool may_pass = dynamic_cast<const Silence*>(&error) != nullptr ||
                          (refusal != nullptr && task.saved().is_custom &&
                           (refusal->status == kBadRequest || refusal->status == kNotFound));
    task.last_try = may_pass ? *task.first_failure + kPassing : now;
    const auto* down = dynamic_cast<const WebhookIsDown*>(&error);
    task.webhook = down != nullptr ? down->service : "";
    if (const auto* deleting = dynamic_cast<const StillDeleting*>(&error))
      task.last_try = deleting->since + kDeleting;
    const bool is_our_doing =
        services_.contains(task.webhook) || (may_pass && task.step->action == Action::recreate);
    if (is_our_doing) task.last_try = Time::max();
  }

  /// Those that exist, and whose prerequisites do.
  std::vector<std::pair<const SavedObject*, std::string>> unready_objects() const {
    const auto unfinished = unfinished_before(std::numeric_limits<int>::max());
    std::vector<const SavedObject*> watched;
    for (const auto& each : input_.objects)
      if (each.saved.role >= SavedObject::Role::needed && was_ready(each.saved) &&
          !lost_claims_.contains(&each.saved) && !has_failed(each.saved) &&
          obstacle_of(each.saved, unfinished) == nullptr)
        watched.push_back(&each.saved);
    std::vector<std::pair<const SavedObject*, std::string>> unready;
    for_each_live(watched, api_, [&](std::size_t index, const Json& live) {
      if (is_being_deleted(live)) return;
      if (auto missing = missing_readiness(*watched[index], live))
        unready.emplace_back(watched[index], *std::move(missing));
    });
    return unready;
  }

  bool has_failed(const SavedObject& saved) const {
    return std::ranges::any_of(tasks_, [&](const Task& task) {
      return task.state != Task::State::done && task.first_failure && &task.saved() == &saved;
    });
  }

  void record_unready() {
    for (const auto& [saved, missing] : unready_objects()) {
      const auto& object = saved->object;
      const auto detail = attempt(
          [&] { return has_rollout(object) ? unfinished_rollout(object, api_) : std::nullopt; });
      const auto title = saved->title() + ": ";
      const bool has_detail = detail && *detail && (*detail)->starts_with(title);
      record_.unready[saved->path()] = {has_detail ? (*detail)->substr(title.size()) : missing,
                                        "kubectl describe " + saved->arguments()};
    }
  }

  const UndeleteInput& input_;
  const UndeleteChoices& choices_;
  const Client& api_;
  const ObjectWriter writer_;
  const Clock& clock_;
  std::vector<Task> tasks_;                             ///< by stage
  std::vector<const UndeleteStep*> blocking_;           ///< no step brings their objects back
  std::map<std::string, const SavedObject*> services_;  ///< by "NAMESPACE/NAME"
  std::set<const SavedObject*> lost_claims_;            ///< they will not get their volumes
  OwnerUids owners_;                                    ///< without those that are still to come
  bool has_retried_ = false;
  Time settled_ = {};
  UndeleteRecord record_;
};

}  // namespace

UndeleteRecord run_undelete_steps(const std::vector<UndeleteStep>& steps,
                                  const UndeleteInput& input, const UndeleteChoices& choices,
                                  const Client& api, const std::shared_ptr<Http>& http,
                                  const Clock& clock) {
  return UndeleteRun(steps, input, choices, api, http, clock).run();
}

}  // namespace kcluster
