#include "kube/rollout.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/readiness.h"

namespace kcluster {
namespace {

using Reason = std::optional<std::string>;

long long count_in(const Json& object, const std::string& pointer) {
  const auto& value = value_in(object, pointer);
  return value.is_number_integer() ? value.get<long long>() : 0;
}

bool has_condition(const Json& object, const char* type) {
  const auto* condition = of_type(list_in(object, "/status/conditions"), type);
  return condition && string_in(*condition, "/status") == "True";
}

Reason missing_condition(const Json& object, const char* type) {
  if (has_condition(object, type)) return std::nullopt;
  const auto* condition = of_type(list_in(object, "/status/conditions"), type);
  return fmt::format("it is not {}{}", lower(type),
                     condition ? ": " + string_in(*condition, "/message") : "");
}

/// The fields of the status are named by pointers.
Reason missing_pods(const Json& live, const char* wanted, const char* updated, const char* ready) {
  if (count_in(live, "/status/observedGeneration") < count_in(live, "/metadata/generation"))
    return "its controller has not seen the change yet";
  const auto all = count_in(live, wanted);
  const bool updates_all = string_in(live, "/spec/updateStrategy/type") != "OnDelete" &&
                           count_in(live, "/spec/updateStrategy/rollingUpdate/partition") == 0;
  const auto current = updates_all ? count_in(live, updated) : all;
  if (current < all) return fmt::format("{} of {} pods are up to date", current, all);
  if (count_in(live, ready) < all)
    return fmt::format("{} of {} pods are ready", count_in(live, ready), all);
  // While an old pod is left, the ready one may be that.
  if (count_in(live, "/status/replicas") > all)
    return "its new pods have not replaced the old ones";
  return std::nullopt;
}

struct RolloutRule {
  std::string_view group, kind;
  Reason (*missing)(const Json& live);
};
constexpr RolloutRule kRollouts[] = {
    {"apps/", "Deployment",
     [](const Json& live) {
       return missing_pods(live, "/spec/replicas", "/status/updatedReplicas",
                           "/status/availableReplicas");
     }},
    {"apps/", "StatefulSet",
     [](const Json& live) {
       return missing_pods(live, "/spec/replicas", "/status/updatedReplicas",
                           "/status/readyReplicas");
     }},
    {"apps/", "DaemonSet",
     [](const Json& live) {
       return missing_pods(live, "/status/desiredNumberScheduled", "/status/updatedNumberScheduled",
                           "/status/numberAvailable");
     }},
    {"batch/", "Job", [](const Json& live) { return missing_condition(live, "Complete"); }},
    {"v1", "Pod",
     [](const Json& live) {
       return string_in(live, "/status/phase") == "Succeeded" ? Reason() : unready(live);
     }},
    {"apiextensions.k8s.io/", "CustomResourceDefinition",
     [](const Json& live) { return missing_condition(live, "Established"); }},
    {"apiregistration.k8s.io/", "APIService",
     [](const Json& live) { return missing_condition(live, "Available"); }},
};

const RolloutRule* rule_of(const Json& object) {
  const auto* rule = std::ranges::find_if(kRollouts, [&](const RolloutRule& each) {
    return string_in(object, "/kind") == each.kind &&
           string_in(object, "/apiVersion").starts_with(each.group);
  });
  return rule == std::end(kRollouts) ? nullptr : rule;
}

std::vector<Json> pods_of_workload(const Json& live, const Client& api) {
  return pods_matching(value_in(live, "/spec/selector/matchLabels"), live, api);
}

/// "; pod NAME: WHY" for one of a workload's pods, or why none was created; else "".
std::string failing_pod(const Json& live, const Client& api) {
  if (!value_in(live, "/spec").contains("template"))
    return pod_trouble(live).empty() ? "" : "; " + pod_trouble(live);
  for (const auto& pod : pods_of_workload(live, api)) {
    const auto state = readiness(pod);
    if (state.ready || !value_in(pod, "/metadata/deletionTimestamp").is_null()) continue;
    return fmt::format("; pod {}: {}", string_in(pod, "/metadata/name"),
                       pod_trouble(pod).empty() ? state.why : pod_trouble(pod));
  }
  const auto refused = why_no_pod_is_created(live, api);
  return refused.empty() ? "" : "; " + refused;
}

/// A share is rounded down for a Deployment, and up for a DaemonSet.
long long max_unavailable(const Json& live, long long all) {
  const bool is_deployment = string_in(live, "/kind") == "Deployment";
  const auto& limit =
      value_in(live, is_deployment ? "/spec/strategy/rollingUpdate/maxUnavailable"
                                   : "/spec/updateStrategy/rollingUpdate/maxUnavailable");
  if (!limit.is_string()) return count_in(limit, "");
  const auto percent = parse_json(split(string_in(limit, ""), '%').front());
  return (all * count_in(percent, "") + (is_deployment ? 0 : 99)) / 100;
}

bool has_no_working_node(const Json& pod, const Client& api) {
  const auto node = string_in(pod, "/spec/nodeName");
  if (node.empty()) {
    const auto* scheduled = of_type(list_in(pod, "/status/conditions"), "PodScheduled");
    return scheduled && string_in(*scheduled, "/reason") == "Unschedulable";
  }
  return readiness(api.get("/api/v1/nodes/" + node).value_or(Json())).unknown;
}

}  // namespace

/// Only a Deployment has this in a condition. The other controllers report it in events.
std::string why_no_pod_is_created(const Json& live, const Client& api) {
  if (const auto* refused = of_type(list_in(live, "/status/conditions"), "ReplicaFailure"))
    return string_in(*refused, "/message");
  const auto events = api.list(fmt::format(
      "/api/v1/namespaces/{}/events?fieldSelector={}", string_in(live, "/metadata/namespace"),
      percent_encoded("reason=FailedCreate,involvedObject.uid=" +
                      string_in(live, "/metadata/uid"))));
  const auto last = std::ranges::max_element(
      events, {}, [](const Json& event) { return string_in(event, "/lastTimestamp"); });
  return last == events.end() ? "" : string_in(*last, "/message");
}

std::string pod_trouble(const Json& pod) {
  const auto* scheduled = of_type(list_in(pod, "/status/conditions"), "PodScheduled");
  if (scheduled && string_in(*scheduled, "/status") == "False")
    return string_in(*scheduled, "/message");
  for (const auto* list : {"/status/initContainerStatuses", "/status/containerStatuses"})
    for (const auto& container : list_in(pod, list))
      if (const auto reason = string_in(container, "/state/waiting/reason"); !reason.empty()) {
        const auto message = string_in(container, "/state/waiting/message");
        return message.empty() ? reason : reason + ": " + message;
      }
  return {};
}

std::vector<Json> pods_matching(const Json& labels, const Json& owner, const Client& api) {
  std::vector<std::string> terms;
  for (const auto& label : labels.items())
    terms.push_back(label.key() + "=" + string_in(label.value(), ""));
  if (terms.empty()) return {};
  return api.list(fmt::format("/api/v1/namespaces/{}/pods?labelSelector={}",
                              string_in(owner, "/metadata/namespace"),
                              percent_encoded(join(terms, ","))));
}

bool has_rollout(const Json& object) { return rule_of(object) != nullptr; }

Reason unfinished_rollout(const Json& object, const Client& api) {
  const bool is_job = string_in(object, "/kind") == "Job";
  const auto live = api.get(api.path_of(object));
  if (!live)  // a Job may be deleted as soon as it has ended
    return is_job ? Reason() : object_title(object) + " does not exist";
  const auto reason = rule_of(object)->missing(*live);
  if (!reason || value_in(object, "/spec/paused") == true ||
      value_in(object, "/spec/suspend") == true)
    return std::nullopt;
  if (string_in(*live, "/status/phase") == "Failed")
    throw Error(object_title(*live) + " has failed",
                "check its log, delete the pod, and run the same command again");
  if (is_job && has_condition(*live, "Failed"))
    throw Error(object_title(*live) + " has failed" + failing_pod(*live, api),
                "check its log, delete the Job, and run the same command again");
  return fmt::format("{}: {}{}", object_title(*live), *reason, failing_pod(*live, api));
}

bool is_within_max_unavailable(const Json& object, const Client& api) {
  const auto kind = string_in(object, "/kind");
  if (kind != "Deployment" && kind != "DaemonSet") return false;
  const auto live = api.get(api.path_of(object)).value_or(Json());
  const auto count = [&](const char* of_deployment, const char* of_daemon_set) {
    return count_in(live, kind == "Deployment" ? of_deployment : of_daemon_set);
  };
  const auto all = count("/spec/replicas", "/status/desiredNumberScheduled"),
             updated = count("/status/updatedReplicas", "/status/updatedNumberScheduled"),
             ready = count("/status/availableReplicas", "/status/numberAvailable");
  if (count_in(live, "/status/observedGeneration") < count_in(live, "/metadata/generation") ||
      ready == 0 || all - ready > max_unavailable(live, all) || updated < ready ||
      count_in(live, "/status/replicas") > updated)
    return false;
  const auto stuck = std::ranges::count_if(pods_of_workload(live, api), [&](const Json& pod) {
    return !readiness(pod).ready && has_no_working_node(pod, api);
  });
  return stuck > 0 && ready + stuck >= all;
}

bool is_finished_job(const Json& live) {
  return string_in(live, "/kind") == "Job" &&
         (has_condition(live, "Complete") || has_condition(live, "Failed"));
}

}  // namespace kcluster
