#include "phases/upgrade/rollout_order.h"

#include <algorithm>
#include <utility>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kube/rollout.h"
#include "kubernetes/names.h"
#include "kubernetes/readiness.h"
#include "workloads/kube_proxy.h"
#include "workloads/redundancy.h"

namespace kcluster {
namespace {

constexpr Seconds kRolloutLimit{60}, kRolloutPerNode{15}, kClockSkew{60};

/// A CoreDNS without a ready pod, as without a pod network, has no queries to lose.
bool serves_queries(const Json& dns) { return !value_in(dns, "/status/readyReplicas").is_null(); }

bool has_old_dns_pods(const Client& api) {
  const auto dns = api.get(kCoreDns.path()).value_or(Json());
  const auto status = [&](const std::string& key) { return value_in(dns, "/status/" + key); };
  if (!serves_queries(dns)) return false;
  const auto is_stopping = [&](const Json& pod) {  // on a node that is down, it never ends
    const auto node = string_in(pod, "/spec/nodeName");
    return value_in(pod, "/metadata").contains("deletionTimestamp") &&
           (node.empty() || !readiness(api.get("/api/v1/nodes/" + node).value_or(Json())).unknown);
  };
  return status("observedGeneration") < value_in(dns, "/metadata/generation") ||
         status("updatedReplicas") < status("replicas") ||
         std::ranges::any_of(pods_matching(value_in(dns, "/spec/selector/matchLabels"), dns, api),
                             is_stopping);
}

void await_dns(const Client& api, const Clock& clock) {
  clock.await("CoreDNS to roll out", kRolloutLimit, [&]() -> std::optional<std::string> {
    if (has_old_dns_pods(api)) return "its old pods still run";
    return std::nullopt;
  });
}

/// `was_changed`: its controller may not have seen that yet, so that no pod counts as outdated.
void await_proxy(bool was_changed, const Client& api, const Clock& clock) {
  const auto first = observe_kube_proxy(api);
  if (!was_changed && first.outdated.empty()) return;
  if (!serves_queries(api.get(kCoreDns.path()).value_or(Json()))) return;
  const auto since = rfc3339(clock.now() - kClockSkew);
  const auto limit = kRolloutLimit + kRolloutPerNode * std::ssize(first.ready);
  clock.await("kube-proxy to roll out", limit, [&]() -> std::optional<std::string> {
    const auto seen = observe_kube_proxy(api);
    if (!seen.trouble.empty()) return seen.trouble;
    if (seen.is_stuck()) return std::nullopt;  // no further pod restarts until that node is back
    if (!seen.outdated.empty()) return seen.outdated.front().node + " still runs its old pod";
    if (seen.has_down_node || std::ranges::includes(seen.current, first.ready)) return std::nullopt;
    return "a node has no new pod yet";
  });
  await_kube_proxy_start(since, api, clock);
}

class AddonsInTurn : public Http {
 public:
  AddonsInTurn(std::shared_ptr<Http> below, const Clock& clock, Tell sink)
      : below_(std::move(below)), clock_(clock), sink_(std::move(sink)) {}

  Response get(const std::string& path) const override { return below_->get(path); }

  Response send(const Request& request) override {
    const Client api(below_);
    if (request.path.starts_with(kKubeProxy.path()) && !std::exchange(has_changed_proxy_, true))
      wait_or_warn("kube-proxy", [&] {
        if (!replaces_proxy_first(api)) await_dns(api, clock_);
      });
    if (request.path.starts_with(kCoreDns.path()) && !std::exchange(has_changed_dns_, true))
      wait_or_warn("coredns", [&] {
        if (replaces_proxy_first(api)) await_proxy(has_changed_proxy_, api, clock_);
      });
    return below_->send(request);
  }

 private:
  void wait_or_warn(const char* addon, const std::function<void()>& wait) const {
    if (const auto done = attempt(wait); !done)
      tell(sink_, {Event::Kind::warning, addon,
                   "some DNS queries may fail while it restarts: " + done.why});
  }

  std::shared_ptr<Http> below_;
  const Clock& clock_;
  Tell sink_;
  bool has_changed_proxy_ = false, has_changed_dns_ = false;
};

}  // namespace

bool replaces_proxy_first(const Client& api) {
  return api.list(std::string("/api/v1/nodes?labelSelector=") + names::control_plane_label).size() <
         2;
}

Dial with_addons_in_turn(const Dial& dial, const Clock& clock, const Tell& sink) {
  return [dial, &clock, sink](const Endpoint& server) {
    return std::make_shared<AddonsInTurn>(dial(server), clock, sink);
  };
}

}  // namespace kcluster
