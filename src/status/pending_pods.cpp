#include "status/pending_pods.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kube/pause_pod.h"
#include "status/nodes.h"

namespace kcluster {
namespace {

constexpr const char* kPendingPods = "/api/v1/pods?limit=200&fieldSelector=status.phase%3DPending";

const Json* scheduling_of(const Json& pod) {
  return of_type(list_in(pod, "/status/conditions"), "PodScheduled");
}

bool is_unschedulable(const Json& pod) {
  const auto* scheduled = scheduling_of(pod);
  return scheduled && string_in(*scheduled, "/reason") == "Unschedulable";
}

/// "": it may only need more time, as for a large image or an init container.
std::string why_pending(const Json& pod, const Client& api) {
  if (is_unschedulable(pod)) return string_in(*scheduling_of(pod), "/message");
  for (const auto* list : {"/status/initContainerStatuses", "/status/containerStatuses"})
    for (const auto& each : list_in(pod, list)) {
      if (!value_in(each, "/state/running").is_null()) return "";
      if (const auto message = string_in(each, "/state/waiting/message"); !message.empty())
        return string_in(each, "/state/waiting/reason") + ": " + message;
    }
  return attempt([&] { return last_warning(pod, api).value_or(""); }).value.value_or("");
}

bool lacks_sandbox(const Json& pod, const std::string& why) {
  const auto* sandbox = of_type(list_in(pod, "/status/conditions"), "PodReadyToStartContainers");
  return why.starts_with("Failed to create pod sandbox") &&
         (!sandbox || string_in(*sandbox, "/status") != "True") &&
         string_in(pod, "/spec/runtimeClassName").empty();
}

bool takes_ordinary_pods(const Json& node) {
  const auto& taints = list_in(node, "/spec/taints");
  return node_status(node).ready && std::ranges::all_of(taints, [](const Json& taint) {
           return string_in(taint, "/effect") == "PreferNoSchedule" ||
                  string_in(taint, "/key") == "node.kubernetes.io/unschedulable";
         });
}

}  // namespace

PendingPods pending_pods(const std::string& node, const Client& api, Time now) {
  constexpr Seconds kSettled{20}, kSchedulerFailover{45};
  constexpr std::size_t kMostAsked = 10;
  PendingPods found;
  std::size_t asked = 0;
  for (const auto& pod :
       api.list(kPendingPods + (node.empty() ? "" : ",spec.nodeName%3D" + node))) {
    const auto age = now - parse_time(string_in(pod, "/metadata/creationTimestamp")).value_or(now);
    if (age < kSettled || !value_in(pod, "/metadata/deletionTimestamp").is_null()) continue;
    if (++asked > kMostAsked) break;
    const auto space = string_in(pod, "/metadata/namespace"),
               name = string_in(pod, "/metadata/name");
    const auto place = string_in(pod, "/spec/nodeName"), why = why_pending(pod, api);
    Finding finding{Finding::Weight::error, space + "/" + name, place,
                    fmt::format("the pod {}/{} does not start{}: ", space, name,
                                place.empty() ? "" : " on " + place) +
                        why,
                    fmt::format("`kubectl -n {} describe pod {}` shows more", shell_word(space),
                                shell_word(name))};
    if (!why.empty()) {
      (lacks_sandbox(pod, why) ? found.without_sandbox : found.others).push_back(finding);
    } else if (place.empty() && !scheduling_of(pod) && age > kSchedulerFailover &&
               string_in(pod, "/spec/schedulerName") == "default-scheduler") {
      finding.what += "no scheduler has looked at it";
      found.unscheduled.push_back(finding);
    }
  }
  return found;
}

std::optional<Finding> no_schedulable_node(const Client& api) {
  std::vector<std::string> cordoned;
  bool has_open_node = false;
  api.for_each("/api/v1/nodes", [&](const Json& node) {
    if (!takes_ordinary_pods(node)) return;
    if (const auto status = node_status(node); status.cordoned)
      cordoned.push_back(shell_word(status.name));
    else
      has_open_node = true;
  });
  if (has_open_node || cordoned.empty()) return std::nullopt;
  const auto waiting = std::ranges::count_if(api.list(kPendingPods), is_unschedulable);
  return Finding{waiting > 0 ? Finding::Weight::error : Finding::Weight::warning, "scheduling", "",
                 fmt::format("no node takes pods, because {} {} cordoned{}", join(cordoned, ", "),
                             cordoned.size() == 1 ? "is" : "are",
                             waiting > 0 ? fmt::format(" ({} Pending)", waiting) : ""),
                 "`kubectl uncordon " + join(cordoned, " ") + "`"};
}

}  // namespace kcluster
