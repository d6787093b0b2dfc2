#include "status/findings/workloads.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "workloads/local_volumes.h"
#include "workloads/pods.h"

namespace kcluster {
namespace {

using Severity = HealthFinding::Severity;

constexpr std::size_t kMostWorkloads = 20;

std::int64_t count_in(const Json& object, const char* pointer) {
  const auto& value = value_in(object, pointer);
  return value.is_number_integer() ? value.get<std::int64_t>() : 0;
}

/// The new claim keeps the labels and annotations that Helm and others know it by.
std::string command_to_start_empty(const Json& volume) {
  const Json unbound{{"spec", {{"volumeName", nullptr}}},
                     {"metadata",
                      {{"annotations",
                        {{"pv.kubernetes.io/bind-completed", nullptr},
                         {"volume.kubernetes.io/selected-node", nullptr}}}}}};
  return fmt::format(
      "kubectl -n {} patch pvc {} --dry-run=client -o json --type=merge -p {} | kubectl replace "
      "--force -f - && kubectl delete pv {} --wait=false",
      shell_word(string_in(volume, "/spec/claimRef/namespace")),
      shell_word(string_in(volume, "/spec/claimRef/name")), shell_quoted(unbound.dump()),
      shell_word(string_in(volume, "/metadata/name")));
}

HealthFindings lost_volumes(const std::vector<NodeStatus>& nodes, const Client& api) {
  std::set<std::string> names;
  for (const auto& node : nodes) names.insert({node.name, node.hostname});
  HealthFindings found;
  api.for_each("/api/v1/persistentvolumes", [&](const Json& volume) {
    const auto node = only_node_of(volume);
    if (node.empty() || names.contains(node) || string_in(volume, "/status/phase") != "Bound")
      return;
    const auto claim = string_in(volume, "/spec/claimRef/namespace") + "/" +
                       string_in(volume, "/spec/claimRef/name");
    found.push_back(
        {Severity::problem,
         "volume-lost",
         claim,
         "",
         fmt::format("the data of the claim {} is lost: it was only on {}, which has left the "
                     "cluster, and no pod that uses it can start",
                     claim, node),
         {fmt::format("unless {} joins again, start with an empty volume", node),
          command_to_start_empty(volume)}});
  });
  return found;
}

/// A workload without any ready pod serves nobody.
HealthFinding finding_of(const WorkloadId& workload, const std::string& why, const Client& api) {
  const auto object = api.get(workload.path()).value_or(Json());
  const bool serves =
      count_in(object, "/status/readyReplicas") + count_in(object, "/status/numberReady") > 0;
  return {serves ? Severity::warning : Severity::problem,
          "no-pods",
          workload.title(),
          "",
          fmt::format("{} {}: {}", workload.title(),
                      serves ? "cannot get a new pod" : "is down, and cannot get a pod", why),
          {"see more", fmt::format("kubectl -n {} describe {} {}", shell_word(workload.space),
                                   lower(workload.kind), shell_word(workload.name))}};
}

/// An event outlasts its cause, so the controller's status decides.
bool still_lacks_pods(const std::string& kind, const Json& controller) {
  if (kind == "ReplicaSet")
    return of_type(list_in(controller, "/status/conditions"), "ReplicaFailure") != nullptr;
  const bool is_daemon = kind == "DaemonSet";
  const auto wanted =
      count_in(controller, is_daemon ? "/status/desiredNumberScheduled" : "/spec/replicas");
  const auto there =
      count_in(controller, is_daemon ? "/status/currentNumberScheduled" : "/status/replicas");
  return there < wanted && (is_daemon || there == count_in(controller, "/status/readyReplicas"));
}

/// By controller, the newest reason why the API server has refused its pods.
std::map<WorkloadId, std::string> recent_refusals(const Client& api, Time now) {
  constexpr std::chrono::minutes kLongestBackOff{20};
  std::map<WorkloadId, std::pair<Time, std::string>> newest;
  api.for_each("/api/v1/events?fieldSelector=reason%3DFailedCreate", [&](const Json& event) {
    const WorkloadId controller{string_in(event, "/involvedObject/namespace"),
                                string_in(event, "/involvedObject/name"),
                                string_in(event, "/involvedObject/kind")};
    const auto time = parse_time(string_in(event, "/lastTimestamp")).value_or(Time());
    if (now - time < kLongestBackOff && controller.keeps_replicas() && !controller.path().empty())
      newest[controller] = std::max(newest[controller], {time, string_in(event, "/message")});
  });
  std::map<WorkloadId, std::string> reasons;
  for (const auto& [controller, last] : newest)
    if (reasons.size() < kMostWorkloads &&  // a rehearsal has a finding of its own
        last.second.find("kcluster-rehearsal") == std::string::npos)
      reasons[controller] = last.second;
  return reasons;
}

void add_refused(const Client& api, Time now, std::map<WorkloadId, std::string>& reasons) {
  constexpr Seconds kStarting{15};  // as until a new namespace has its service account
  for (const auto& [id, why] : recent_refusals(api, now)) {
    const auto controller = api.get(id.path()).value_or(Json());
    const auto created = parse_time(string_in(controller, "/metadata/creationTimestamp"));
    if (!created || now - *created < kStarting || !still_lacks_pods(id.kind, controller)) continue;
    const auto& owner = value_in(controller, "/metadata/ownerReferences/0");
    const bool has_deployment = string_in(owner, "/kind") == "Deployment";
    reasons[has_deployment ? WorkloadId{id.space, string_in(owner, "/name"), "Deployment"} : id] =
        why;
  }
}

void add_unschedulable(const HealthFindings& lost, const Client& api, Time now,
                       std::map<WorkloadId, std::string>& reasons) {
  constexpr std::chrono::minutes kPatience{2};
  for (const auto& object :
       api.list("/api/v1/pods?limit=200&fieldSelector=status.phase%3DPending")) {
    const PodSummary pod(object);
    const auto is_lost = [&](const std::string& claim) {
      return std::ranges::count(lost, pod.workload.space + "/" + claim, &HealthFinding::subject) >
             0;
    };
    const auto* condition = of_type(list_in(object, "/status/conditions"), "PodScheduled");
    if (condition == nullptr || !pod.unschedulable || pod.terminating ||
        now - pod.created < kPatience || !pod.workload.keeps_replicas() ||
        pod.workload.path().empty() || std::ranges::any_of(pod.claims, is_lost) ||
        reasons.size() >= kMostWorkloads)
      continue;
    const auto message = string_in(*condition, "/message");
    reasons.emplace(pod.workload, trim(message.substr(0, message.find(". "))));
  }
}

}  // namespace

HealthFindings workload_findings(const std::vector<NodeStatus>& nodes, const Client& api,
                                 Time now) {
  auto found = lost_volumes(nodes, api);
  std::map<WorkloadId, std::string> reasons;
  add_refused(api, now, reasons);
  // During a drain or an outage, it is no news that pods wait.
  if (std::ranges::all_of(nodes, [](const auto& node) { return node.ready && !node.cordoned; }))
    add_unschedulable(found, api, now, reasons);
  for (const auto& [workload, why] : reasons) found.push_back(finding_of(workload, why, api));
  return found;
}

}  // namespace kcluster
