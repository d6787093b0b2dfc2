#include "workloads/local_volumes.h"

#include <set>

#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/readiness.h"

namespace kcluster {
namespace {

/// "": the term allows other nodes too.
std::string only_node_of_term(const Json& term) {
  for (const auto* list : {"/matchExpressions", "/matchFields"})
    for (const auto& rule : list_in(term, list))
      if (const auto key = string_in(rule, "/key");
          (key == "metadata.name" || key == "kubernetes.io/hostname") &&
          string_in(rule, "/operator") == "In" && list_in(rule, "/values").size() == 1)
        return string_in(rule, "/values/0");
  return {};
}

bool is_bound_to(const Json& volume, const Json& node) {
  const auto name = only_node_of(volume);
  return !name.empty() && (name == string_in(node, "/metadata/name") ||
                           name == string_in(node, "/metadata/labels/kubernetes.io~1hostname"));
}

}  // namespace

std::string only_node_of(const Json& volume) {
  std::set<std::string> names;
  for (const auto& term : list_in(volume, "/spec/nodeAffinity/required/nodeSelectorTerms"))
    names.insert(only_node_of_term(term));
  return names.size() == 1 ? *names.begin() : "";
}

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
  if (readiness(node).unknown)
    return "the data of " + join(lost, ", ") +
           " is lost with this node, which does not respond; afterwards, `kcluster status` prints "
           "the commands that let the pods start with empty volumes";
  return "only this node has the data of " + join(lost, ", ") +
         "; copy it first, because the pods that use it cannot start on another node";
}

}  // namespace kcluster
