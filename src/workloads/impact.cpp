#include "workloads/impact.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "host/await.h"

namespace kcluster {
namespace {

using Weight = Finding::Weight;
using Pods = std::vector<const PodSummary*>;
using Stranded = std::map<const PodSummary*, std::string>;

std::ptrdiff_t number_in(const Json& object, const char* pointer) {
  const auto& value = value_in(object, pointer);
  return value.is_number_integer() ? value.get<std::ptrdiff_t>() : 0;
}

bool lists(const Json& list, const std::string& word) {
  return std::ranges::any_of(list, [&](const Json& each) { return each == word || each == "*"; });
}

/// Whether its rules name that operation on a resource of the core group, such as "pods/eviction".
bool has_rule(const Json& hook, const std::string& operation, const std::string& resource) {
  const auto parts = split(resource, '/');
  const auto names_it = [&](const Json& each) {
    return each == resource || each == "*/*" || each == parts.front() + "/*" ||
           each == (parts.size() == 1 ? "*" : "*/" + parts.back());
  };
  return std::ranges::any_of(list_in(hook, "/rules"), [&](const Json& rule) {
    return lists(list_in(rule, "/operations"), operation) &&
           lists(list_in(rule, "/apiGroups"), "") &&
           string_in(rule, "/scope") != (resource == "nodes" ? "Namespaced" : "Cluster") &&
           std::ranges::any_of(list_in(rule, "/resources"), names_it);
  });
}

/// A webhook's selector that is left out matches everything.
bool passes_selector(const Json& hook, const char* pointer, const Json& labels) {
  return value_in(hook, pointer).is_null() || selects(value_in(hook, pointer), labels);
}

class Forecast {
 public:
  explicit Forecast(const WorkloadSurvey& survey)
      : survey_(survey), rescheduling_(survey.placement) {
    for (const auto& pod : survey.placement.pods) {
      by_workload_[pod.workload].push_back(&pod);
      by_space_[pod.workload.space].push_back(&pod);
      if (pod.ready && pod.is_evicted_by_drain()) evicted_[pod.node].push_back(&pod);
    }
  }

  void add(const PlannedDrain& drain) {
    add_jobs(drain);
    add_slow_pods(drain);
    if (evicted_[drain.node].empty()) return;
    const auto stranded = rescheduling_.stranded(drain.node, drain.beside);
    for (const auto* pod : evicted_[drain.node]) add_pod(*pod, drain, stranded);
    // The other nodes of a batch come back by themselves, so they make no drain impossible.
    const auto stuck = drain.permanent ? stranded : rescheduling_.stranded(drain.node, {});
    for (const auto& budget : survey_.budgets) add_budget(budget, drain, stuck);
    add_double_budgets(drain);
    for (const auto& webhook : survey_.webhooks) add_webhook(webhook, drain, stuck);
  }

  /// One for each object and text, with all its nodes.
  std::vector<Finding> findings() const {
    std::vector<Finding> all;
    for (const auto& [key, entry] : found_) {
      all.push_back(entry.first);
      all.back().place = join(std::vector(entry.second.begin(), entry.second.end()), ", ");
    }
    return all;
  }

 private:
  void report(Weight weight, const std::string& object, const PlannedDrain& drain,
              const std::string& what, const std::string& remedy = {}) {
    auto& entry = found_[{object, what}];
    entry.first = {drain.follows_hook ? Weight::warning : weight, object, "", what, remedy};
    entry.second.insert(drain.node);
  }

  void add_jobs(const PlannedDrain& drain) {
    const auto is_there = [&](const Json& pod) {
      return string_in(pod, "/spec/nodeName") == drain.node;
    };
    for (const auto& [id, job] : survey_.jobs) {
      if (std::ranges::none_of(job.pods, is_there)) continue;
      if (const auto failure = failure_by_eviction(job))
        report(Weight::error, id.title(), drain, failure->what, failure->remedy);
      else
        report(Weight::warning, id.title(), drain, "its pod is stopped, and starts over");
    }
  }

  /// Only a warning, since most pods need much less than their grace period. A plan prints no
  /// remedies, so the text has it.
  void add_slow_pods(const PlannedDrain& drain) {
    const auto periods = survey_.grace_periods.find(drain.node);
    if (periods == survey_.grace_periods.end()) return;
    for (const auto& [id, grace] : periods->second)
      if (grace > drain.limit)
        report(Weight::warning, id.title(), drain,
               fmt::format("its pod may take {} to stop, but the drain fails after {}; to wait "
                           "for it, add {}={}m",
                           in_words(grace), in_words(drain.limit), drain.limit_flag,
                           std::chrono::ceil<std::chrono::minutes>(grace).count() + 1));
  }

  void add_pod(const PodSummary& pod, const PlannedDrain& drain, const Stranded& stranded) {
    const auto warn = [&](const std::string& what) {
      report(Weight::warning, pod.workload.title(), drain, what);
    };
    if (pod.workload.kind == "Pod") return warn("it is deleted, and nothing recreates it");
    if (pod.workload.kind == "Job") return;
    auto ready = by_workload_.at(pod.workload);
    std::erase_if(ready, [](const PodSummary* each) { return !each->ready; });
    const bool cordoned =
        value_in(survey_.placement.nodes.at(drain.node), "/spec/unschedulable") == true;
    const auto* until = cordoned ? "until the node is uncordoned" : "until the node is back";
    if (drain.permanent) until = "for good";
    if (const auto why = stranded.find(&pod); why != stranded.end()) {
      const bool down = std::ranges::all_of(ready, [&](const PodSummary* each) {
        return each->node == pod.node ? stranded.contains(each) : drain.beside.contains(each->node);
      });
      return warn(fmt::format("{} {}: {}", down ? "it is down" : "it has fewer replicas", until,
                              why->second));
    }
    if (ready.size() == 1)
      warn("it has only one ready replica, so it is down until that has started on another node");
    if (pod.writes_to_host) warn("the data in its hostPath volumes does not move with it");
  }

  static bool covers(const Json& budget, const PodSummary& pod) {
    return string_in(budget, "/metadata/namespace") == pod.workload.space &&
           selects(value_in(budget, "/spec/selector"), pod.labels);
  }

  /// Operators change their own budgets, or the labels that those select, when a node is cordoned.
  bool is_fixed(const Json& budget, const Pods& covered) const {
    return list_in(budget, "/metadata/ownerReferences").empty() &&
           std::ranges::all_of(covered, [&](const PodSummary* pod) {
             return !pod->workload.path().empty() &&
                    std::ranges::all_of(by_workload_.at(pod->workload),
                                        [&](auto* each) { return covers(budget, *each); });
           });
  }

  void add_budget(const Json& budget, const PlannedDrain& drain, const Stranded& stuck) {
    auto covered = evicted_[drain.node];
    std::erase_if(covered, [&](const PodSummary* pod) { return !covers(budget, *pod); });
    const auto all = number_in(budget, "/status/expectedPods");
    if (covered.empty() || all == 0) return;
    const auto needed = number_in(budget, "/status/desiredHealthy");
    const auto lost =
        std::ranges::count_if(covered, [&](auto* pod) { return stuck.contains(pod); });
    const auto space = string_in(budget, "/metadata/namespace");
    const auto name = string_in(budget, "/metadata/name");
    const auto title = "PodDisruptionBudget " + space + "/" + name;
    const auto weight = is_fixed(budget, covered) ? Weight::error : Weight::warning;
    const auto remedy = fmt::format("relax it: kubectl -n {} edit pdb {}", space, name);
    if (needed >= all)
      report(weight, title, drain,
             fmt::format("it needs {} of {} pods, so it allows no eviction", needed, all),
             "add a replica, or " + remedy);
    else if (all - lost < needed)
      report(weight, title, drain,
             fmt::format("it needs {} of {} pods, and {} of them can run on no other node", needed,
                         all, lost),
             "make room for them, or " + remedy);
    else if (number_in(budget, "/status/disruptionsAllowed") == 0)
      report(Weight::warning, title, drain, "the drain waits until more of its pods are ready");
  }

  void add_double_budgets(const PlannedDrain& drain) {
    for (const auto* pod : evicted_[drain.node])
      if (std::ranges::count_if(survey_.budgets, [&](auto& each) { return covers(each, *pod); }) >
          1)
        report(Weight::error, pod->workload.title(), drain,
               "more than one PodDisruptionBudget selects it, so its pods cannot be evicted",
               "delete or narrow all but one of them: kubectl get pdb -n " + pod->workload.space);
  }

  /// What the run could no longer do while the webhook is down; "": nothing that is certain.
  std::string blocked_by(const ServedWebhook& webhook, const PodSummary& pod,
                         const PlannedDrain& drain, bool stays_down) const {
    const auto& hook = webhook.hook;
    if (!list_in(hook, "/matchConditions").empty()) return {};
    if (has_rule(hook, "CREATE", "pods") && passes_selector(hook, "/objectSelector", pod.labels) &&
        passes_selector(hook, "/namespaceSelector", webhook.space_labels))
      return "its own pods could not be created again";
    const auto& labels = value_in(survey_.placement.nodes.at(drain.node), "/metadata/labels");
    if (stays_down && has_rule(hook, drain.permanent ? "DELETE" : "UPDATE", "nodes") &&
        passes_selector(hook, "/objectSelector", labels))
      return drain.permanent ? "the node could not be deleted" : "the node could not be uncordoned";
    return {};
  }

  void add_webhook(const ServedWebhook& webhook, const PlannedDrain& drain, const Stranded& stuck) {
    auto serving = by_space_[webhook.space];
    std::erase_if(
        serving, [&](auto* pod) { return !pod->ready || !selects(webhook.selector, pod->labels); });
    const auto goes = [&](auto* pod) {
      return pod->node == drain.node && pod->is_evicted_by_drain();
    };
    if (serving.empty() || !std::ranges::all_of(serving, goes)) return;
    const bool stays_down = std::ranges::all_of(
        serving, [&](auto* pod) { return stuck.contains(pod) || pod->workload.kind == "Pod"; });
    if (!stays_down && serving.size() > 1) return;  // the drain keeps one of them ready
    const auto title = "webhook " + string_in(webhook.hook, "/name");
    const auto blocked = blocked_by(webhook, *serving.front(), drain, stays_down);
    if (blocked.empty())
      return report(Weight::warning, title, drain,
                    "the requests that it checks fail while its pods are down");
    report(Weight::error, title, drain, "the drain would take it down, and then " + blocked,
           "run a replica of " + serving.front()->workload.title() +
               " on another node, or set the webhook's failurePolicy to Ignore for now");
  }

  const WorkloadSurvey& survey_;
  Rescheduling rescheduling_;
  std::map<WorkloadId, Pods> by_workload_;
  std::map<std::string, Pods> by_space_;
  std::map<std::string, Pods> evicted_;  ///< the ready ones, by node
  std::map<std::pair<std::string, std::string>, std::pair<Finding, std::set<std::string>>> found_;
};

}  // namespace

std::vector<Finding> empty_dir_losses(const std::vector<PodSummary>& pods,
                                      const std::vector<PlannedDrain>& drains) {
  std::map<std::pair<std::string, std::string>, std::set<std::string>> nodes_of;
  for (const auto& pod : pods)
    if (!pod.empty_dirs.empty() && pod.is_evicted_by_drain() &&
        std::ranges::count(drains, pod.node, &PlannedDrain::node) > 0)
      nodes_of[{pod.workload.title(), join(pod.empty_dirs, ", ")}].insert(pod.node);
  std::vector<Finding> losses;
  for (const auto& [key, nodes] : nodes_of) {
    const auto& [workload, volumes] = key;
    losses.push_back({.weight = Weight::warning,
                      .name = workload,
                      .place = join(std::vector(nodes.begin(), nodes.end()), ", "),
                      .what = "it loses the data in its emptyDir volumes: " + volumes,
                      .remedy = {},
                      .about = kAboutEmptyDir});
  }
  return losses;
}

std::vector<Finding> forecast_impact(const WorkloadSurvey& survey,
                                     const std::vector<PlannedDrain>& drains) {
  Forecast forecast(survey);
  for (const auto& drain : drains)
    if (survey.placement.nodes.contains(drain.node)) forecast.add(drain);
  auto findings = empty_dir_losses(survey.placement.pods, drains);
  std::ranges::move(forecast.findings(), std::back_inserter(findings));
  std::ranges::stable_sort(findings, {}, &Finding::name);
  return findings;
}

}  // namespace kcluster
