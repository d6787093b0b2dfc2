#include "phases/drain.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/eviction.h"
#include "kube/refusal.h"
#include "kubernetes/maintenance.h"

namespace kcluster {
namespace {

constexpr Seconds kBetweenTries{2};  // a budget changes with its pods, not faster
constexpr const char* kMirror = "kubernetes.io/config.mirror";

std::string node_path(const std::string& node) { return "/api/v1/nodes/" + node; }

std::string title(const Json& pod) {
  return string_in(pod, "/metadata/namespace") + "/" + string_in(pod, "/metadata/name");
}

std::string uid_of(const Json& pod) { return string_in(pod, "/metadata/uid"); }

/// The kind of the controller that would make it anew; "" without one.
std::string controller(const Json& pod) {
  for (const auto& owner : list_in(pod, "/metadata/ownerReferences"))
    if (value_in(owner, "/controller") == true) return string_in(owner, "/kind");
  return {};
}

bool stays(const Json& pod) {
  const auto phase = string_in(pod, "/status/phase");
  const auto& annotations = value_in(pod, "/metadata/annotations");
  return phase == "Succeeded" || phase == "Failed" || controller(pod) == "DaemonSet" ||
         (annotations.is_object() && annotations.contains(kMirror));
}

/// Whether the cluster has given up waiting for a word of the node's kubelet.
bool silent(const std::string& node, const Client& api) {
  const auto live = api.get(node_path(node));
  const auto* ready = live ? of_type(list_in(*live, "/status/conditions"), "Ready") : nullptr;
  return ready && string_in(*ready, "/status") == "Unknown";
}

std::vector<Json> due_pods(const std::string& node, const Client& api) {
  const auto list = api.get("/api/v1/pods?fieldSelector=spec.nodeName%3D" + node);
  std::vector<Json> due;
  for (const auto& pod : list ? list_in(*list, "/items") : Json::array())
    if (!stays(pod)) due.push_back(pod);
  return due;
}

/// The evictions of one drain: who was asked when, and what stands against it.
class Evictions {
 public:
  Evictions(Client& api, const Clock& clock, const Tell& sink)
      : api_(api), clock_(clock), tell_(sink) {}

  /// nullopt: no pod is left.
  std::optional<std::string> go_on(const std::vector<Json>& pods) {
    total_ = std::max(total_, pods.size());
    if (std::exchange(left_, pods.size()) != pods.size())  // else it hides what is waited for
      tell(tell_, {Event::Kind::amount, "pods", "evicted", total_ - pods.size(), total_});
    if (pods.empty()) return std::nullopt;
    std::vector<std::string> kept;
    for (const auto& pod : pods)
      if (auto why = ask(pod); !why.empty()) kept.push_back(title(pod) + ": " + why);
    // A pod that can never be evicted ends the drain, but only after all others have gone.
    if (std::ranges::all_of(pods,
                            [&](const Json& pod) { return tried_for(pod).refusal.has_value(); }))
      throw *tried_for(pods.front()).refusal;
    return fmt::format("{} pod{} left{}{}", pods.size(), pods.size() == 1 ? " is" : "s are",
                       kept.empty() ? ", terminating: " : "; ",
                       kept.empty() ? title(pods.front()) : join(kept, "; "));
  }

 private:
  struct Tried {
    Time at;
    std::string why;
    std::optional<Refusal> refusal;
  };

  Tried& tried_for(const Json& pod) { return tried_[uid_of(pod)]; }

  /// What stands against it; "" when it is on its way out.
  std::string ask(const Json& pod) {
    auto& tried = tried_for(pod);
    if (!value_in(pod, "/metadata/deletionTimestamp").is_null()) {
      tried = {};
      return {};
    }
    if (tried.at != Time{} && clock_.now() < tried.at + kBetweenTries) return tried.why;
    try {
      tried = {clock_.now(), evict(pod, api_).value_or(""), std::nullopt};
    } catch (const Refusal& refusal) {
      tried = {clock_.now(), refusal.what(), refusal};
    }
    return tried.why;
  }

  Client& api_;
  const Clock& clock_;
  const Tell& tell_;
  std::map<std::string, Tried> tried_;
  std::size_t total_ = 0, left_ = 0;
};

void warn_of_local_data(const std::vector<Json>& pods, const Tell& sink) {
  for (const auto& pod : pods) {
    std::vector<std::string> volumes;
    for (const auto& volume : list_in(pod, "/spec/volumes"))
      if (volume.contains("emptyDir")) volumes.push_back(string_in(volume, "/name"));
    if (!volumes.empty())
      tell(sink, {Event::Kind::warning, title(pod),
                  "evicting it deletes the data in its emptyDir volumes: " + join(volumes, ", ")});
  }
}

bool mark_schedulable(const std::string& node, Client& api, bool schedulable) {
  return api.change(node_path(node), [&](Json& live) {
    if (schedulable)
      live["spec"].erase("unschedulable");
    else
      live["spec"]["unschedulable"] = true;
  });
}

}  // namespace

bool cordon(const std::string& node, Client& api) { return mark_schedulable(node, api, false); }

void uncordon(const std::string& node, Client& api) { mark_schedulable(node, api, true); }

void refuse_unmanaged(const DrainPlan& plan, const Client& api) {
  if (plan.unmanaged == DrainPlan::Unmanaged::evicted) return;
  std::vector<std::string> lost;
  for (const auto& pod : due_pods(plan.node, api))
    if (controller(pod).empty()) lost.push_back(title(pod));
  if (lost.empty()) return;
  throw Error("these pods have no controller that would recreate them: " + join(lost, ", "),
              "move or delete them first, or evict them with --force");
}

void drain(const DrainPlan& plan, Client& api, const Clock& clock, const Tell& sink) {
  refuse_unmanaged(plan, api);
  warn_of_local_data(due_pods(plan.node, api), sink);
  cordon(plan.node, api);
  // The replacement of a pod that tolerates the cordon, such as Calico's operator, may come back.
  std::set<std::string> at_cordon;
  for (const auto& pod : due_pods(plan.node, api)) at_cordon.insert(uid_of(pod));
  const auto remaining = [&] {
    auto pods = due_pods(plan.node, api);
    std::erase_if(pods, [&](const Json& pod) { return !at_cordon.contains(uid_of(pod)); });
    return pods;
  };
  Evictions evictions(api, clock, sink);
  clock.await("node " + plan.node + " to be drained",
              std::chrono::duration_cast<Millis>(plan.limit), [&]() -> std::optional<std::string> {
                auto missing = evictions.go_on(remaining());
                if (!missing || !silent(plan.node, api)) return missing;
                tell(sink,
                     {Event::Kind::warning, plan.node,
                      "the node is not responding: its pods are deleted without being stopped"});
                return std::nullopt;
              });
}

bool is_cordoned_for_maintenance(const Json& node) {
  return value_in(node, "/metadata/annotations").contains(kOwnCordon);
}

void drain_for_maintenance(const DrainPlan& plan, Client& api, const Clock& clock,
                           const Tell& sink) {
  refuse_unmanaged(plan, api);
  api.change(node_path(plan.node), [](Json& node) {
    if (value_in(node, "/spec/unschedulable") == true) return;
    node["spec"]["unschedulable"] = true;
    node["metadata"]["annotations"][kOwnCordon] = "true";
  });
  drain(plan, api, clock, sink);
}

void uncordon_after_maintenance(const std::string& node, Client& api) {
  api.change(node_path(node), [](Json& live) {
    if (!is_cordoned_for_maintenance(live)) return;
    live["metadata"]["annotations"].erase(kOwnCordon);
    live["spec"].erase("unschedulable");
  });
}

}  // namespace kcluster
