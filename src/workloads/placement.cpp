#include "workloads/placement.h"

#include <algorithm>

#include "base/json_in.h"
#include "kubernetes/quantity.h"
#include "kubernetes/readiness.h"

namespace kcluster {
namespace {

const std::string kRequired = "requiredDuringSchedulingIgnoredDuringExecution";

bool tolerates(const PodSummary& pod, const Json& taint) {
  return std::ranges::any_of(list_in(pod.constraints, "/tolerations"), [&](const Json& each) {
    const auto key = string_in(each, "/key"), effect = string_in(each, "/effect");
    return (effect.empty() || effect == string_in(taint, "/effect")) &&
           (key.empty() || key == string_in(taint, "/key")) &&
           (string_in(each, "/operator") == "Exists" ||
            string_in(each, "/value") == string_in(taint, "/value"));
  });
}

bool meets_a_term(const Json& terms, const Json& node) {
  const Json fields{{"metadata.name", string_in(node, "/metadata/name")}};
  return terms.empty() || std::ranges::any_of(terms, [&](const Json& term) {
           return meets_all(list_in(term, "/matchExpressions"),
                            value_in(node, "/metadata/labels")) &&
                  meets_all(list_in(term, "/matchFields"), fields);
         });
}

bool has_room(const PodSummary& pod, const Json& node,
              const std::vector<const PodSummary*>& neighbours) {
  const auto& allocatable = value_in(node, "/status/allocatable");
  if (!allocatable.is_object()) return true;
  for (auto [name, needed] : pod.requests) {
    if (needed <= 0) continue;
    for (const auto* other : neighbours)
      if (other->requests.contains(name)) needed += other->requests.at(name);
    constexpr double kRounding = 1e-6;
    if (needed > quantity_value(allocatable.value(name, "")) + kRounding) return false;
  }
  return true;
}

Json label_of(const Json& node, const std::string& key) {
  const auto& labels = value_in(node, "/metadata/labels");
  return labels.contains(key) ? labels.at(key) : Json();
}

}  // namespace

bool may_run_on(const PodSummary& pod, const Json& node) {
  const auto blocks = [&](const Json& taint) {
    return string_in(taint, "/effect") != "PreferNoSchedule" && !tolerates(pod, taint);
  };
  const Json selector{{"matchLabels", value_in(pod.constraints, "/nodeSelector")}};
  return readiness(node).ready && value_in(node, "/spec/unschedulable") != true &&
         std::ranges::none_of(list_in(node, "/spec/taints"), blocks) &&
         selects(selector, value_in(node, "/metadata/labels")) &&
         meets_a_term(
             list_in(pod.constraints, "/affinity/nodeAffinity/" + kRequired + "/nodeSelectorTerms"),
             node);
}

Rescheduling::Rescheduling(const Placement& cluster) : cluster_(cluster) {
  for (const auto& pod : cluster.pods) by_node_[pod.node].push_back(&pod);
}

/// `neighbours` are on the node. The pods that leave with this one no longer count where they were.
bool Rescheduling::repels(const PodSummary& pod, const Json& node, const Pods& neighbours) const {
  for (const auto& term : list_in(pod.constraints, "/affinity/podAntiAffinity/" + kRequired)) {
    const auto key = string_in(term, "/topologyKey");
    const auto matches = [&](const PodSummary* other) {
      return other->workload.space == pod.workload.space &&
             selects(value_in(term, "/labelSelector"), other->labels);
    };
    if (label_of(node, key).is_null()) continue;
    if (std::ranges::any_of(neighbours, matches)) return true;
    for (const auto& [name, other] : cluster_.nodes)
      if (name != pod.node && by_node_.contains(name) &&
          label_of(other, key) == label_of(node, key) &&
          std::ranges::any_of(by_node_.at(name), matches))
        return true;
  }
  return false;
}

Rescheduling::Obstacle Rescheduling::obstacle(const PodSummary& pod, const Json& node,
                                              const Pods& arrived) const {
  if (!may_run_on(pod, node)) return Obstacle::node;
  for (const auto& claim : pod.claims)
    if (const auto terms = cluster_.volume_terms.find(pod.workload.space + "/" + claim);
        terms != cluster_.volume_terms.end() && !meets_a_term(terms->second, node))
      return Obstacle::volume;
  auto neighbours = arrived;
  if (const auto there = by_node_.find(string_in(node, "/metadata/name")); there != by_node_.end())
    std::ranges::copy(there->second, std::back_inserter(neighbours));
  if (repels(pod, node, neighbours)) return Obstacle::anti_affinity;
  for (const auto* other : neighbours)
    if (std::ranges::find_first_of(pod.host_ports, other->host_ports) != pod.host_ports.end())
      return Obstacle::host_port;
  return has_room(pod, node, neighbours) ? Obstacle::none : Obstacle::room;
}

std::map<const PodSummary*, std::string> Rescheduling::stranded(
    const std::string& node, const std::set<std::string>& closed) const {
  constexpr const char* kReasons[] = {
      "no other node accepts its pods", "no other node has its local volume",
      "its anti-affinity allows no other node", "its host port is in use on the other nodes",
      "no other node has room for its requests"};
  std::map<const PodSummary*, std::string> found;
  std::map<std::string, Pods> arrived;
  for (const auto* pod : by_node_.contains(node) ? by_node_.at(node) : Pods()) {
    if (!pod->is_evicted_by_drain() || pod->workload.kind == "Pod") continue;
    auto nearest = Obstacle::node;
    for (const auto& [name, other] : cluster_.nodes) {
      if (name == node || closed.contains(name)) continue;
      nearest = std::max(nearest, obstacle(*pod, other, arrived[name]));
      if (nearest != Obstacle::none) continue;
      arrived[name].push_back(pod);
      break;
    }
    if (nearest != Obstacle::none) found[pod] = kReasons[static_cast<std::size_t>(nearest)];
  }
  return found;
}

std::vector<std::string> Rescheduling::destinations(const PodSummary& pod) const {
  std::vector<std::string> found;
  for (const auto& [name, node] : cluster_.nodes)
    if (name != pod.node && obstacle(pod, node, {}) == Obstacle::none) found.push_back(name);
  return found;
}

}  // namespace kcluster
