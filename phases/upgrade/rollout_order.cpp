#include "phases/upgrade/rollout_order.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kube/client.h"
#include "kube/rollout.h"
#include "kubernetes/names.h"
#include "kubernetes/readiness.h"
#include "workloads/redundancy.h"

namespace kcluster {
namespace {

constexpr Seconds kDnsRolloutLimit{60};

/// A CoreDNS without a ready pod, as without a pod network, has no queries to lose.
bool has_old_dns_pods(const Client& api) {
  const auto dns = api.get(kCoreDns.path()).value_or(Json());
  const auto status = [&](const std::string& key) { return value_in(dns, "/status/" + key); };
  if (status("readyReplicas").is_null()) return false;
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

class ProxyAfterDns : public Http {
 public:
  ProxyAfterDns(std::shared_ptr<Http> below, const Clock& clock, Tell sink)
      : below_(std::move(below)), clock_(clock), sink_(std::move(sink)) {}

  Response get(const std::string& path) const override { return below_->get(path); }

  Response send(const Request& request) override {
    if (request.path.starts_with(kKubeProxy.path()) && !has_waited_) {
      has_waited_ = true;
      if (const auto done = attempt([this] { await_dns(); }); !done)
        tell(sink_, {Event::Kind::warning, "kube-proxy",
                     "some DNS queries may fail while it restarts: " + done.why});
    }
    return below_->send(request);
  }

 private:
  void await_dns() const {
    const Client api(below_);
    const auto control_planes =
        api.list(std::string("/api/v1/nodes?labelSelector=") + names::control_plane_label);
    if (control_planes.size() < 2) return;
    clock_.await("CoreDNS to roll out", kDnsRolloutLimit, [&]() -> std::optional<std::string> {
      if (has_old_dns_pods(api)) return "its old pods still run";
      return std::nullopt;
    });
  }

  std::shared_ptr<Http> below_;
  const Clock& clock_;
  Tell sink_;
  bool has_waited_ = false;
};

}  // namespace

Dial with_proxy_after_dns(const Dial& dial, const Clock& clock, const Tell& sink) {
  return [dial, &clock, sink](const Endpoint& server) {
    return std::make_shared<ProxyAfterDns>(dial(server), clock, sink);
  };
}

}  // namespace kcluster
