#include "node/drain.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/warnings.h"
#include "host/await.h"
#include "host/rfc3339.h"
#include "kube/eviction.h"
#include "kube/refusal.h"
#include "kube/settled.h"
#include "kubernetes/maintenance.h"
#include "kubernetes/readiness.h"
#include "workloads/endpoints.h"
#include "workloads/jobs.h"
#include "workloads/redundancy.h"
#include "workloads/survey.h"

namespace kcluster {
namespace {

constexpr Seconds kBetweenTries{2};  // a budget changes with its pods, not faster
constexpr Seconds kControllersLimit{120};
constexpr const char* kWithoutWaiting =
    "fix that workload and run the same command again; to go on without it: --workload-timeout=0";

std::string node_path(const std::string& node) { return "/api/v1/nodes/" + node; }

std::string title(const Json& pod) {
  return string_in(pod, "/metadata/namespace") + "/" + string_in(pod, "/metadata/name");
}

std::string uid_of(const Json& pod) { return string_in(pod, "/metadata/uid"); }

/// Whether the cluster has given up waiting for a word of the node's kubelet.
bool silent(const std::string& node, const Client& api) {
  return readiness(api.get(node_path(node)).value_or(Json())).unknown;
}

std::vector<Json> due_pods(const std::string& node, const Client& api) {
  auto due = pods_on(node, api);
  std::erase_if(due, [](const Json& pod) { return !PodSummary(pod).is_evicted_by_drain(); });
  return due;
}

/// A kubelet may only list the pods of its own node.
bool sees_all_pods(const Client& api) {
  return api.look("/api/v1/pods?limit=1") != Presence::forbidden;
}

/// For a pod that is terminating. Its deletionTimestamp is the end of its grace period.
std::string remedy_for_slow_pod(const Json& pod, Time now) {
  const auto kubectl = "kubectl -n " + string_in(pod, "/metadata/namespace");
  const auto name = string_in(pod, "/metadata/name");
  const auto end = parse_time(string_in(pod, "/metadata/deletionTimestamp")).value_or(now);
  if (end <= now)
    return fmt::format(
        "its grace period is over; check what holds it, such as a finalizer or a volume: `{} "
        "describe pod {}`",
        kubectl, name);
  return fmt::format(
      "its grace period lasts until {}; wait for it with `{} wait --for=delete pod/{} "
      "--timeout={}m`, then run the same command again",
      rfc3339(end), kubectl, name, std::chrono::ceil<std::chrono::minutes>(end - now).count() + 1);
}

/// The evictions of one drain: who was asked when, and what stands against it.
class Evictions {
 public:
  Evictions(Client& api, const Clock& clock, const Tell& sink, ReplicaGuard* guard)
      : api_(api), clock_(clock), tell_(sink), guard_(guard) {}

  /// nullopt: no pod is left.
  std::optional<std::string> go_on(const std::vector<Json>& pods) {
    total_ = std::max(total_, pods.size());
    if (std::exchange(left_, pods.size()) != pods.size())  // else it hides what is waited for
      tell(tell_, {Event::Kind::amount, "pods", "evicted", total_ - pods.size(), total_});
    if (pods.empty()) return std::nullopt;
    std::vector<std::string> kept;
    for (const auto& pod : pods)
      if (auto why = ask(pod); !why.empty()) kept.push_back(title(pod) + ": " + why);
    // A pod that can never be evicted ends the drain, but only after all others have gone.
    if (std::ranges::all_of(pods,
                            [&](const Json& pod) { return tried_for(pod).refusal.has_value(); }))
      throw *tried_for(pods.front()).refusal;
    return fmt::format("{} pod{} left{}{}", pods.size(), pods.size() == 1 ? " is" : "s are",
                       kept.empty() ? ", terminating: " : "; ",
                       kept.empty() ? title(pods.front()) : join(kept, "; "));
  }

  /// The plan has refused such Jobs, but one may have begun, or lost a pod, since then.
  void spare_failing_jobs(const std::vector<Json>& pods) {
    for (const auto& entry : interrupted_jobs(pods, api_))
      if (const auto failure = failure_by_eviction(entry.second))
        for (const auto& pod : entry.second.pods) spared_[uid_of(pod)] = *failure;
  }

  /// For a drain that times out with these pods left, after go_on().
  std::string remedy(const std::vector<Json>& pods) {
    if (std::ranges::any_of(pods, [&](const Json& pod) { return tried_for(pod).is_last_replica; }))
      return kWithoutWaiting;
    for (const auto& pod : pods) {
      const auto& tried = tried_for(pod);
      if (const auto job = spared_.find(uid_of(pod)); job != spared_.end() && !tried.why.empty())
        return job->second.remedy + ", then run the same command again; --force evicts it anyway";
      if (tried.refusal) return tried.refusal->remedy;
      if (!tried.why.empty())
        return "fix what holds it, and run the same command again; to list the budgets: `kubectl "
               "-n " + string_in(pod, "/metadata/namespace") + " get pdb`";
    }
    return remedy_for_slow_pod(pods.front(), clock_.now());
  }

 private:
  struct Tried {
    Time at;
    std::string why;
    std::optional<Refusal> refusal;
    bool is_last_replica = false;
  };

  Tried& tried_for(const Json& pod) { return tried_[uid_of(pod)]; }

  /// What stands against it; "" when it is on its way out.
  std::string ask(const Json& pod) {
    auto& tried = tried_for(pod);
    if (!value_in(pod, "/metadata/deletionTimestamp").is_null()) {
      tried = {};
      return {};
    }
    if (const auto job = spared_.find(uid_of(pod)); job != spared_.end())
      return tried.why = "it is not evicted, because " + job->second.name + " would fail for good";
    if (tried.at != Time{} && clock_.now() < tried.at + kBetweenTries) return tried.why;
    try {
      const auto refused =
          guard_ ? guard_->evict(pod, api_, clock_.now()).value_or(ReplicaGuard::Refused())
                 : ReplicaGuard::Refused{evict(pod, api_).value_or("")};
      tried = {clock_.now(), refused.why, std::nullopt, refused.is_last_replica};
    } catch (const Refusal& refusal) {
      tried = {clock_.now(), refusal.what(), refusal};
    }
    return tried.why;
  }

  Client& api_;
  const Clock& clock_;
  const Tell& tell_;
  ReplicaGuard* guard_;
  std::map<std::string, Tried> tried_;
  std::map<std::string, Finding> spared_;  ///< by the pod's UID: how its Job would fail
  std::size_t total_ = 0, left_ = 0;
};

void warn_of_local_data(const std::vector<Json>& pods, const Tell& sink) {
  for (const auto& pod : pods) {
    if (const auto volumes = PodSummary(pod).empty_dirs; !volumes.empty())
      tell(sink, {Event::Kind::warning, title(pod),
                  "evicting it deletes the data in its emptyDir volumes: " + join(volumes, ", ")});
  }
}

void await_controllers(const std::string& node, bool was_tainted, const Client& api,
                       const Clock& clock) {
  std::set<std::string> renewals;
  clock.await("the controller manager to work", kControllersLimit, [&]() -> std::optional<std::string> {
    const auto live = api.get(node_path(node));
    if (!live) throw deleted_node_error(node);
    const auto why = was_tainted ? unrenewed_lease(api, renewals) : idle_controllers(*live);
    if (!why) return std::nullopt;
    throw Silence(*why + ", so evicted pods would not be replaced or leave their Services",
                  "find the cause with `kcluster doctor` on a control plane; to drain the node "
                  "anyway: --workload-timeout=0");
  });
}

bool mark_schedulable(const std::string& node, Client& api, bool schedulable) {
  return api.change(node_path(node), [&](Json& live) {
    if (schedulable)
      live["spec"].erase("unschedulable");
    else
      live["spec"]["unschedulable"] = true;
  });
}

}  // namespace

Error deleted_node_error(const std::string& node) {
  return Error("the Node " + node + " was deleted during this run",
               "to register it again, run `systemctl restart kubelet` on that machine; then run the "
               "same command again");
}

bool cordon(const std::string& node, Client& api) { return mark_schedulable(node, api, false); }

void uncordon(const std::string& node, Client& api) { mark_schedulable(node, api, true); }

void refuse_unmanaged(const DrainPlan& plan, const Client& api) {
  if (plan.is_forced()) return;
  std::vector<std::string> lost;
  for (const auto& pod : due_pods(plan.node, api))
    if (PodSummary(pod).workload.kind == "Pod") lost.push_back(title(pod));
  if (lost.empty()) return;
  throw Error("these pods have no controller that would recreate them: " + join(lost, ", "),
              "move or delete them first, or evict them with --force");
}

std::vector<Finding> take_refusals(std::vector<Finding>& findings, bool force) {
  std::vector<Finding> refusals;
  for (auto& each : findings) {
    if (each.weight == Finding::Weight::error && !force) {
      refusals.push_back(each);
      refusals.back().remedy += "; --force tries it anyway";
    }
    each.weight = Finding::Weight::warning;
  }
  return refusals;
}

void check_drain_impact(const DrainPlan& plan, PlannedDrain planned, Client& api,
                        const Tell& sink) {
  if (due_pods(plan.node, api).empty()) return;
  refuse_unmanaged(plan, api);
  if (!sees_all_pods(api)) return tell_warnings(sink, survey_empty_dirs({planned}, api));
  planned.limit = std::chrono::ceil<Seconds>(plan.limit);
  auto findings = attempt([&] { return survey_impact({planned}, api); });
  if (!findings) {
    tell(sink, {Event::Kind::warning, plan.node,
                "cannot tell which workloads will notice the drain: " + findings.why});
    return tell_warnings(sink, survey_empty_dirs({planned}, api));
  }
  Error error("the node cannot be drained; nothing was changed", "", Exit::preflight);
  error.findings = take_refusals(*findings.value, plan.is_forced());
  if (!error.findings.empty()) throw error;
  tell_warnings(sink, *findings);
}

void drain(const DrainPlan& plan, Client& api, const Clock& clock, const Tell& sink,
           ReplicaGuard* guard) {
  refuse_unmanaged(plan, api);
  warn_of_local_data(due_pods(plan.node, api), sink);
  cordon(plan.node, api);
  // The replacement of a pod that tolerates the cordon, such as Calico's operator, may come back.
  std::set<std::string> at_cordon;
  const auto due = due_pods(plan.node, api);
  for (const auto& pod : due) at_cordon.insert(uid_of(pod));
  const auto remaining = [&] {
    auto pods = due_pods(plan.node, api);
    std::erase_if(pods, [&](const Json& pod) { return !at_cordon.contains(uid_of(pod)); });
    return pods;
  };
  Evictions evictions(api, clock, sink, guard);
  if (!plan.is_forced()) evictions.spare_failing_jobs(due);
  const auto missing = [&]() -> std::optional<std::string> {
    const auto pods = remaining();
    const auto left = evictions.go_on(pods);
    if (!left) return std::nullopt;
    if (silent(plan.node, api)) {
      tell(sink, {Event::Kind::warning, plan.node,
                  "the node is not responding: its pods are deleted without being stopped"});
      return std::nullopt;
    }
    throw Silence(*left, evictions.remedy(pods));
  };
  clock.await("node " + plan.node + " to be drained",
              std::chrono::duration_cast<Millis>(plan.limit), missing);
}

bool is_cordoned_for_maintenance(const Json& node) {
  return value_in(node, "/metadata/annotations").contains(kOwnCordon);
}

void drain_for_maintenance(const DrainPlan& plan, Client& api, const Clock& clock,
                           const Tell& sink, ReplicaGuard& guard) {
  refuse_unmanaged(plan, api);
  const bool guards = plan.waits_for_workloads() && sees_all_pods(api);
  if (plan.waits_for_workloads() && !guards && !due_pods(plan.node, api).empty())
    tell(sink, {Event::Kind::warning, plan.node,
                "these credentials cannot see the pods of other nodes, so the drain does not wait "
                "for replacements; an administrator's can: --kubeconfig FILE"});
  auto counts = guards ? count_ready(plan.node, api) : ReadyCounts();
  std::optional<bool> was_tainted;  // before this drain
  const auto mark = [&](Json& node) {
    if (!was_tainted) was_tainted = !idle_controllers(node);
    merge_counts(noted_counts(node), counts);
    note_counts(counts, node);
    if (value_in(node, "/spec/unschedulable") == true) return;
    node["spec"]["unschedulable"] = true;
    node["metadata"]["annotations"][kOwnCordon] = "true";
  };
  repeat_until_unchanged("the node " + plan.node + " cordoned",
                         [&] { return api.change(node_path(plan.node), mark); });
  guard.expect(counts);
  if (guards && !due_pods(plan.node, api).empty())
    await_controllers(plan.node, was_tainted.value_or(false), api, clock);
  drain(plan, api, clock, sink, guards ? &guard : nullptr);
}

void uncordon_after_maintenance(const std::string& node, Client& api) {
  repeat_until_unchanged("the node " + node + " uncordoned", [&] {
    return api.change(node_path(node), [](Json& live) {
      if (!is_cordoned_for_maintenance(live)) return;
      live["metadata"]["annotations"].erase(kOwnCordon);
      live["spec"].erase("unschedulable");
    });
  });
}

void with_drained_node(const DrainPlan& plan, const std::function<Client()>& connect,
                       const Clock& clock, const Tell& sink, ReplicaGuard& guard,
                       const std::function<void()>& work) {
  try {
    auto api = connect();
    drain_for_maintenance(plan, api, clock, sink, guard);
    work();
  } catch (const Interrupted&) {
    throw;
  } catch (const Error&) {
    const auto opened = attempt([&] {
      auto api = connect();
      uncordon_after_maintenance(plan.node, api);
    });
    if (!opened)
      tell(sink, {Event::Kind::warning, plan.node,
                  "it stays cordoned until this command runs again: " + opened.why});
    throw;
  }
}

void await_replicas(const DrainPlan& plan, const ReadyCounts& before, NodeState state,
                    const Client& api, const Clock& clock) {
  if (!plan.waits_for_workloads()) return;
  const auto missing = [&]() -> std::optional<std::string> {
    if (const auto why = missing_replica(before, plan.node, state, api))
      throw Silence(*why, kWithoutWaiting);
    return std::nullopt;
  };
  clock.await("the workloads of " + plan.node + " to be ready again",
              std::chrono::duration_cast<Millis>(plan.workload_limit), missing);
}

void await_noted_replicas(const DrainPlan& plan, NodeState state, const Client& api,
                          const Clock& clock) {
  await_replicas(plan, noted_counts(api.get(node_path(plan.node)).value_or(Json())), state, api,
                 clock);
}

void await_moved_workloads(const DrainPlan& plan, NodeState state, Client& api, const Clock& clock,
                           const Tell& sink) {
  // The pods of a dead node served nobody, although they may have counted as ready.
  if (state == NodeState::closed && silent(plan.node, api)) return;
  const bool sees = sees_all_pods(api);
  if (sees) await_noted_replicas(plan, state, api, clock);
  if (state == NodeState::closed) return;
  forget_moved_workloads(plan.node, api);
  if (sees) try_to_spread_dns(api, clock, sink);
}

void forget_moved_workloads(const std::string& node, Client& api) {
  repeat_until_unchanged("the end of the maintenance of " + node, [&] {
    return api.change(node_path(node), [](Json& live) { note_counts({}, live); });
  });
}

void try_to_spread_dns(Client& api, const Clock& clock, const Tell& sink) {
  if (const auto spread = attempt([&] { spread_dns(api, clock); }); !spread)
    tell(sink,
         {Event::Kind::warning, "CoreDNS", "it was not spread over two nodes: " + spread.why});
}

}  // namespace kcluster
