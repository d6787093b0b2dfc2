#include "phases/certs/workloads.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "host/await.h"
#include "kube/eviction.h"
#include "kubernetes/readiness.h"
#include "status/firewall.h"
#include "workloads/kube_proxy.h"
#include "workloads/pods.h"
#include "workloads/redundancy.h"

namespace kcluster {
namespace {

using Reason = std::optional<std::string>;

bool is_stale(const Json& pod, const std::string& since) {
  const auto phase = string_in(pod, "/status/phase"), started = string_in(pod, "/status/startTime");
  if (phase == "Succeeded" || phase == "Failed" || started.empty() || started >= since)
    return false;
  for (const auto& volume : list_in(pod, "/spec/volumes"))
    for (const auto& source : list_in(volume, "/projected/sources"))
      if (source.contains("serviceAccountToken")) return true;
  return false;
}

/// The pods of one controller.
struct Workload {
  std::optional<Json> stale;  ///< the first that has to restart
  int ready = 0;
  std::string name, terminating;
  std::string path;  ///< of its controller, if that has a number of replicas
};

std::string scalable_path(const Json& pod, const Json& owner) {
  const auto kind = string_in(owner, "/kind"), name = string_in(owner, "/name");
  if (string_in(owner, "/apiVersion") != "apps/v1" ||
      (kind != "ReplicaSet" && kind != "StatefulSet") ||
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") != std::string::npos)
    return {};
  return fmt::format("/apis/apps/v1/namespaces/{}/{}s/{}", string_in(pod, "/metadata/namespace"),
                     lower(kind), name);
}

/// As many as were ready at first, unless it has been scaled down since, as by a rollout.
int expected_ready(const Workload& first, const Client& api) {
  if (first.path.empty()) return first.ready;
  const auto controller = api.get(first.path).value_or(Json());
  const auto& replicas = value_in(controller, "/spec/replicas");
  return std::min(first.ready, replicas.is_number_integer() ? replicas.get<int>() : 0);
}

std::map<std::string, Workload> workloads(const std::string& since, const Client& api) {
  std::map<std::string, Workload> by_uid;
  api.for_each("/api/v1/pods", [&](const Json& pod) {
    for (const auto& owner : list_in(pod, "/metadata/ownerReferences")) {
      if (value_in(owner, "/controller") != true) continue;
      auto& workload = by_uid[string_in(owner, "/uid")];
      workload.name = string_in(pod, "/metadata/namespace") + "/" + string_in(owner, "/name");
      workload.path = scalable_path(pod, owner);
      if (!string_in(pod, "/metadata/deletionTimestamp").empty())
        workload.terminating = PodSummary(pod).title();
      else if (readiness(pod).ready || string_in(pod, "/status/phase") == "Succeeded")
        ++workload.ready;
      if (is_stale(pod, since) && !workload.stale) workload.stale = pod;
    }
  });
  return by_uid;
}

bool is_builtin_addon(const Json& pod) {
  const auto workload = PodSummary(pod).workload;
  return workload == kKubeProxy || workload == kCoreDns || is_firewall_pod(pod);
}

bool is_kube_proxy(const Workload& workload) {
  return PodSummary(*workload.stale).workload == kKubeProxy;
}

void restart_together(const std::map<std::string, Workload>& before, const std::string& since,
                      Millis limit, Client& api, const Clock& clock) {
  for (bool evicted = true; std::exchange(evicted, false);)
    clock.await("workloads to restart", limit, [&]() -> Reason {
      auto now = workloads(since, api);
      Reason waiting;
      for (const auto& [uid, first] : before) {
        const auto& workload = now[uid];
        if (!workload.terminating.empty())
          waiting = workload.terminating + " is terminating";
        else if (workload.ready < first.ready && workload.ready < expected_ready(first, api))
          waiting =
              fmt::format("{} has {} of {} pods ready", first.name, workload.ready, first.ready);
        else if (!workload.stale)
          continue;
        else if (const auto refused = evict(*workload.stale, api))
          waiting = PodSummary(*workload.stale).title() + ": " + *refused;
        else
          evicted = true;
      }
      return evicted ? std::nullopt : waiting;
    });
}

}  // namespace

std::vector<std::string> stale_pods(const std::string& since, const Client& api) {
  std::vector<std::string> titles;
  api.for_each("/api/v1/pods", [&](const Json& pod) {
    if (is_stale(pod, since)) titles.push_back(PodSummary(pod).title());
  });
  return titles;
}

void restart_stale_pods(const std::string& since, Millis limit, Client& api, const Clock& clock,
                        RestartScope scope) {
  auto before = workloads(since, api);
  std::erase_if(before, [scope](const auto& entry) {
    const auto& stale = entry.second.stale;
    return !stale || (scope != RestartScope::all && !is_builtin_addon(*stale));
  });
  // A node's Services follow no pod while its kube-proxy restarts, so no other pod stops meanwhile.
  auto proxy = before;
  std::erase_if(proxy, [](const auto& entry) { return !is_kube_proxy(entry.second); });
  std::erase_if(before, [](const auto& entry) { return is_kube_proxy(entry.second); });
  restart_together(proxy, since, limit, api, clock);
  if (!before.empty()) await_kube_proxy_start(since, api, clock);
  restart_together(before, since, limit, api, clock);
}

}  // namespace kcluster
