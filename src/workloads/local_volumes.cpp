#include "workloads/local_volumes.h"

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"

namespace kcluster {
namespace {

bool is_bound_to(const Json& volume, const Json& node) {
  const auto names_only_it = [&](const Json& rule) {
    const auto key = string_in(rule, "/key");
    const auto own = key == "metadata.name"
                         ? string_in(node, "/metadata/name")
                         : string_in(node, "/metadata/labels/kubernetes.io~1hostname");
    return (key == "metadata.name" || key == "kubernetes.io/hostname") &&
           string_in(rule, "/operator") == "In" && list_in(rule, "/values") == Json::array({own});
  };
  const auto& terms = list_in(volume, "/spec/nodeAffinity/required/nodeSelectorTerms");
  return !terms.empty() && std::ranges::all_of(terms, [&](const Json& term) {
    return std::ranges::any_of(list_in(term, "/matchExpressions"), names_only_it) ||
           std::ranges::any_of(list_in(term, "/matchFields"), names_only_it);
  });
}

}  // namespace

std::string volumes_lost_with(const Json& node, const std::vector<Json>& volumes) {
  std::vector<std::string> lost;
  for (const auto& volume : volumes) {
    if (!is_bound_to(volume, node)) continue;
    const auto claim = string_in(volume, "/spec/claimRef/name");
    lost.push_back(claim.empty() ? "the volume " + string_in(volume, "/metadata/name")
                                 : "the claim " + string_in(volume, "/spec/claimRef/namespace") +
                                       "/" + claim);
  }
  if (lost.empty()) return {};
  return "only this node has the data of " + join(lost, ", ") +
         "; copy it first, because the pods that use it cannot start on another node";
}

}  // namespace kcluster
