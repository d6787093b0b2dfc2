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

}  // namespace

std::vector<SeenBudget> blocking_budgets(const Client& api) {
  std::vector<SeenBudget> out;
  const auto list = api.get("/apis/policy/v1/poddisruptionbudgets").value_or(Json::object());
  for (const auto& budget : list_in(list, "/items")) {
    const auto& selector = value_in(budget, "/spec/selector");
    if (!holds_all(budget) || !selector.is_object()) continue;  // without one it selects nothing
    SeenBudget seen{
        string_in(budget, "/metadata/namespace"), string_in(budget, "/metadata/name"), {}};
    api.for_each("/api/v1/namespaces/" + seen.space + "/pods", [&](const Json& item) {
      const PodSummary pod(item);  // a budget holds only those that run
      if (!pod.node.empty() && !pod.finished &&
          selects(selector, value_in(item, "/metadata/labels")))
        seen.pods.push_back(pod.node + "/" + string_in(item, "/metadata/name"));
    });
    if (!seen.pods.empty()) out.push_back(std::move(seen));
  }
  return out;
}

}  // namespace kcluster
