#include <map>

#include "base/json_in.h"
#include "phases/upgrade/observe/parts.h"
#include "workloads/pods.h"

namespace kcluster {
namespace {

bool holds_all(const Json& budget) {
  const auto& allowed = value_in(budget, "/status/disruptionsAllowed");
  const auto& pods = value_in(budget, "/status/expectedPods");
  return allowed.is_number_integer() && allowed == 0 && pods.is_number_integer() && pods != 0;
}

struct HoldingBudget {
  Json selector;
  SeenBudget seen;
};

void find_held_pods(const std::string& space, std::vector<HoldingBudget>& budgets,
                    const Client& api) {
  api.for_each("/api/v1/namespaces/" + space + "/pods", [&](const Json& item) {
    const PodSummary pod(item);
    if (pod.node.empty() || pod.finished) return;  // a budget holds only those that run
    const auto& labels = value_in(item, "/metadata/labels");
    for (auto& each : budgets)
      if (selects(each.selector, labels))
        each.seen.pods.push_back(pod.node + "/" + string_in(item, "/metadata/name"));
  });
}

}  // namespace

std::vector<SeenBudget> blocking_budgets(const Client& api) {
  std::map<std::string, std::vector<HoldingBudget>> by_namespace;
  for (const auto& budget : api.list("/apis/policy/v1/poddisruptionbudgets")) {
    const auto& selector = value_in(budget, "/spec/selector");
    if (!holds_all(budget) || !selector.is_object()) continue;  // without one it selects nothing
    const auto space = string_in(budget, "/metadata/namespace");
    by_namespace[space].push_back({selector, {space, string_in(budget, "/metadata/name"), {}}});
  }
  std::vector<SeenBudget> out;
  for (auto& [space, budgets] : by_namespace) {
    find_held_pods(space, budgets, api);
    for (auto& each : budgets)
      if (!each.seen.pods.empty()) out.push_back(std::move(each.seen));
  }
  return out;
}

}  // namespace kcluster
