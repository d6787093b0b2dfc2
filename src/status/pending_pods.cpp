#include "status/pending_pods.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kube/pause_pod.h"
#include "kubernetes/names.h"
#include "status/nodes.h"
#include "workloads/placement.h"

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

/// The ready nodes, by what keeps ordinary pods away from them. Control planes and nodes under
/// pressure are left out: the first take no such pods by design, and the others have a finding.
class ClosedNodes {
 public:
  void add(const Json& node) {
    const auto status = node_status(node);
    std::vector<Json> taints;
    std::ranges::copy_if(list_in(node, "/spec/taints"), std::back_inserter(taints), blocks_pods);
    if (!status.ready || std::ranges::any_of(taints, is_set_by_kubernetes)) return;
    has_open_node_ |= !status.cordoned && taints.empty();
    if (status.cordoned) cordoned_.push_back(shell_word(status.name));
    if (!taints.empty()) tainted_.push_back(node);
    for (auto& taint : taints) {
      taint.erase("timeAdded");
      by_taint_[taint].push_back(shell_word(status.name));
    }
  }

  bool are_all_nodes() const {
    return !has_open_node_ && (!cordoned_.empty() || !tainted_.empty());
  }

  /// False for a pod that tolerates a node's taints, and so waits for another reason.
  bool keep_out(const Json& pod) const {
    const PodSummary summary(pod);
    return !cordoned_.empty() || std::ranges::none_of(tainted_, [&](const Json& node) {
      return may_run_on(summary, node);
    });
  }

  std::string reasons() const {
    std::vector<std::string> parts;
    if (!cordoned_.empty())
      parts.push_back(join(cordoned_, ", ") + (cordoned_.size() == 1 ? " is" : " are") +
                      " cordoned");
    for (const auto& [taint, nodes] : by_taint_) {
      const auto value = string_in(taint, "/value");
      parts.push_back(fmt::format("{} {} the taint {}{}:{}", join(nodes, ", "),
                                  nodes.size() == 1 ? "has" : "have", string_in(taint, "/key"),
                                  value.empty() ? "" : "=" + value, string_in(taint, "/effect")));
    }
    return join(parts, " and ");
  }

  std::string opening_command() const {
    std::vector<std::string> commands;
    if (!cordoned_.empty()) commands.push_back("kubectl uncordon " + join(cordoned_, " "));
    for (const auto& [taint, nodes] : by_taint_)
      commands.push_back(fmt::format(
          "kubectl taint nodes {} {}", join(nodes, " "),
          shell_word(string_in(taint, "/key") + ":" + string_in(taint, "/effect") + "-")));
    return join(commands, " && ");
  }

 private:
  /// The cordon's own taint counts as the cordon.
  static bool blocks_pods(const Json& taint) {
    return string_in(taint, "/effect") != "PreferNoSchedule" &&
           string_in(taint, "/key") != "node.kubernetes.io/unschedulable";
  }
  static bool is_set_by_kubernetes(const Json& taint) {
    const auto key = string_in(taint, "/key");
    return key == names::control_plane_label || key.starts_with("node.kubernetes.io/") ||
           key.starts_with("node.cloudprovider.kubernetes.io/");
  }

  bool has_open_node_ = false;
  std::vector<std::string> cordoned_;
  std::vector<Json> tainted_;
  std::map<Json, std::vector<std::string>> by_taint_;
};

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
  ClosedNodes closed;
  api.for_each("/api/v1/nodes", [&](const Json& node) { closed.add(node); });
  if (!closed.are_all_nodes()) return std::nullopt;
  const auto waiting = std::ranges::count_if(api.list(kPendingPods), [&](const Json& pod) {
    return is_unschedulable(pod) && closed.keep_out(pod);
  });
  return Finding{waiting > 0 ? Finding::Weight::error : Finding::Weight::warning, "scheduling", "",
                 fmt::format("no node takes pods, because {}{}", closed.reasons(),
                             waiting > 0 ? fmt::format(" ({} Pending)", waiting) : ""),
                 "`" + closed.opening_command() + "`"};
}

}  // namespace kcluster
